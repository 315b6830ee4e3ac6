package baton.protocol.type;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.BitSet;
import java.util.List;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.constraints.IntRange;

/** Operations on rows of bits do what those of the JDK's sets do. */
class BitStringTest {
  @Provide
  Arbitrary<BitString> bits() {
    return Arbitraries.integers()
        .between(0, 200)
        .flatMap(size ->
            Arbitraries.of(false, true).array(boolean[].class).ofSize(size).map(BitStringTest::of));
  }

  private static BitString of(boolean[] values) {
    BitSet set = new BitSet();
    for (int i = 0; i < values.length; i++) {
      set.set(i, values[i]);
    }
    return BitString.of(values.length, set);
  }

  @Property(tries = 500)
  void setsAreJoinedAndTakenApart(@ForAll("bits") BitString one, @ForAll("bits") BitString other) {
    BitSet either = one.toBitSet();
    either.or(other.toBitSet());
    assertEquals(BitString.of(Math.max(one.size(), other.size()), either), one.or(other));
    BitSet both = one.toBitSet();
    both.and(other.toBitSet());
    assertEquals(BitString.of(one.size(), both), one.and(other));
    BitSet rest = one.toBitSet();
    rest.andNot(other.toBitSet());
    assertEquals(BitString.of(one.size(), rest), one.andNot(other));
    assertEquals(!both.isEmpty(), one.intersects(other));
    assertEquals(rest.isEmpty(), one.isWithin(other));
    assertEquals(one.toBitSet().isEmpty(), one.isEmpty());
  }

  @Property(tries = 500)
  void partsAreCountedAndCutOut(
      @ForAll("bits") BitString bits,
      @ForAll @IntRange(max = 210) int first,
      @ForAll @IntRange(max = 210) int count) {
    BitSet part = bits.toBitSet().get(first, first + count);
    assertEquals(part.cardinality(), bits.cardinality(first, first + count));
    assertEquals(BitString.of(count, part), bits.part(first, count));
  }

  @Property(tries = 200)
  void whatWasJoinedCanBeCutOut(@ForAll("bits") BitString one, @ForAll("bits") BitString other) {
    BitString joined = BitString.joined(List.of(one, other));
    assertEquals(one, joined.part(0, one.size()));
    assertEquals(other, joined.part(one.size(), other.size()));
    assertEquals(one.size() + other.size(), joined.size());
  }

  @Property(tries = 200)
  void allBitsAreSetInAFullRow(@ForAll @IntRange(max = 200) int size) {
    BitSet all = new BitSet();
    all.set(0, size);
    assertEquals(BitString.of(size, all), BitString.full(size));
  }
}
