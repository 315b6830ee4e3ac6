package baton.controller.http;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

/** What clients that do not read can hold, and whom they can keep out. */
final class UnsentAnswersTest {
  private static final long HEAP = 512L << 20;
  private static final int DOWNLOAD = 4 << 20;
  private static final int SCRAPE = 200 << 10;

  private final UnsentAnswers unsent = new UnsentAnswers(HEAP);

  private long fillWith(int bytes) {
    long held = 0;
    while (held < HEAP && unsent.reserve(bytes)) {
      held += bytes;
    }
    return held;
  }

  @Test
  void stalledClientsHoldLittleOfASmallHeap() {
    long held = fillWith(DOWNLOAD) + fillWith(SCRAPE);
    assertTrue(held < HEAP / 12, held + " bytes");
    assertTrue(unsent.reserve(100), "a health check");
  }

  @Test
  void stalledDownloadsDoNotKeepScrapesOut() {
    fillWith(DOWNLOAD);
    assertTrue(unsent.reserve(SCRAPE));
  }

  @Test
  void anAnswerOfAnySizeIsSentAndGivesItsRoomBack() {
    int huge = 300 << 20;
    assertTrue(unsent.reserve(huge));
    assertFalse(unsent.reserve(DOWNLOAD));
    unsent.release(huge);
    assertTrue(unsent.reserve(DOWNLOAD));
  }
}
