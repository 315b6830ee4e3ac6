package baton.controller.rpc;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.protocol.error.SlurmError;
import baton.protocol.message.BuildInfoRequest;
import baton.protocol.message.ClusterConfiguration;
import baton.protocol.message.JobInfoRequest;
import baton.protocol.message.JobStepInfoRequest;
import baton.protocol.message.JobStepInfoResponse;
import baton.protocol.message.LicenseInfoRequest;
import baton.protocol.message.LicenseInfoResponse;
import baton.protocol.message.MessageType;
import baton.protocol.message.NodeInfoRequest;
import baton.protocol.message.PartitionInfoRequest;
import baton.protocol.message.PartitionInfoResponse;
import baton.protocol.message.ReservationInfoRequest;
import baton.protocol.message.ReservationInfoResponse;
import baton.protocol.net.frame.EncodedBody;
import baton.protocol.net.frame.Message;
import baton.protocol.net.server.Answer;
import baton.protocol.type.Release;
import java.nio.ByteBuffer;
import java.util.function.LongFunction;
import java.util.function.ToLongFunction;
import org.junit.jupiter.api.Test;

/** A client that asks again what has changed since its last answer is not sent all once more. */
final class SinceLastUpdateTest {
  private static final long ALICE = 2001;

  private final RpcFixture controller = new RpcFixture();

  private Message ask(MessageType type, Object question) {
    Answer answer = controller.ask(Release.V22_05, type, question, ALICE);
    return answer.messages().get(0);
  }

  private <T> void asksTwice(
      MessageType type, LongFunction<Object> question, Class<T> answer, ToLongFunction<T> asOf) {
    Object first = ask(type, question.apply(0)).body();
    Message second = ask(type, question.apply(asOf.applyAsLong(answer.cast(first))));
    assertEquals(Message.returnCode(SlurmError.SLURM_NO_CHANGE_IN_DATA), second);
  }

  @Test
  void jobs() {
    asksTwice(
        MessageType.REQUEST_JOB_INFO,
        since -> JobInfoRequest.builder().lastUpdate(since).build(),
        EncodedBody.class,
        SinceLastUpdateTest::afterCount);
  }

  /** The number of records comes first. */
  private static long afterCount(EncodedBody body) {
    return ByteBuffer.wrap(body.joined().parts().get(0).toByteArray()).getLong(Integer.BYTES);
  }

  @Test
  void steps() {
    asksTwice(
        MessageType.REQUEST_JOB_STEP_INFO,
        since -> JobStepInfoRequest.builder().lastUpdate(since).build(),
        JobStepInfoResponse.class,
        JobStepInfoResponse::lastUpdate);
  }

  @Test
  void nodes() {
    asksTwice(
        MessageType.REQUEST_NODE_INFO,
        since -> NodeInfoRequest.builder().lastUpdate(since).build(),
        EncodedBody.class,
        SinceLastUpdateTest::afterCount);
  }

  @Test
  void partitions() {
    asksTwice(
        MessageType.REQUEST_PARTITION_INFO,
        since -> PartitionInfoRequest.builder().lastUpdate(since).build(),
        PartitionInfoResponse.class,
        PartitionInfoResponse::lastUpdate);
  }

  @Test
  void reservations() {
    asksTwice(
        MessageType.REQUEST_RESERVATION_INFO,
        since -> ReservationInfoRequest.builder().lastUpdate(since).build(),
        ReservationInfoResponse.class,
        ReservationInfoResponse::lastUpdate);
  }

  @Test
  void configuration() {
    asksTwice(
        MessageType.REQUEST_BUILD_INFO,
        since -> BuildInfoRequest.builder().lastUpdate(since).build(),
        ClusterConfiguration.class,
        ClusterConfiguration::lastUpdate);
  }

  @Test
  void licenses() {
    asksTwice(
        MessageType.REQUEST_LICENSE_INFO,
        since -> LicenseInfoRequest.builder().lastUpdate(since).build(),
        LicenseInfoResponse.class,
        LicenseInfoResponse::lastUpdate);
  }
}
