package baton.controller.rules.fit;

import baton.controller.model.ClusterConfig;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.setting.SchedulerParameters;
import baton.protocol.type.Behaviour;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses a job's {@code --extra} under SchedulerParameters=extra_constraints, for example {@code
 * rack=a&(load<2|spare=yes)}. One level of parentheses cannot mix {@code &} and {@code |}.
 *
 * <p>Source of the format: 23.11-26.05 src/common/extra_constraints.c.
 */
public final class ExtraConstraint {
  private static final int MAX_DEPTH = 32;

  /** Each plan evaluates an expression for every node. */
  private static final int MAX_LENGTH = 4096;

  private static final Pattern COMPARISON =
      Pattern.compile("([^,&|<>=!()]++)(<=|>=|!=|[<>=])([^,&|<>=!()]++)");

  private final String text;
  private int position;

  private ExtraConstraint(String text) {
    this.text = text;
  }

  public static boolean isEnabled(ClusterConfig config) {
    return SchedulerParameters.EXTRA_CONSTRAINTS.in(config)
        && Behaviour.KNOWS_EXTRA_CONSTRAINTS.in(EmulatedRelease.of(config));
  }

  /** Empty if the expression is invalid. */
  public static Optional<Predicate<NodeExtra>> parse(String text) {
    ExtraConstraint parser = new ExtraConstraint(text);
    Predicate<NodeExtra> test = text.length() > MAX_LENGTH ? null : parser.expression(0);
    return Optional.ofNullable(parser.position == text.length() ? test : null);
  }

  /** Null for a syntax error. */
  private Predicate<NodeExtra> expression(int depth) {
    List<Predicate<NodeExtra>> terms = new ArrayList<>();
    terms.add(term(depth));
    boolean any = text.startsWith("|", position);
    while (any ? skip("|") : (skip("&") || skip(","))) {
      terms.add(term(depth));
    }
    if (terms.contains(null)) {
      return null;
    }
    return any
        ? node -> terms.stream().anyMatch(term -> term.test(node))
        : node -> terms.stream().allMatch(term -> term.test(node));
  }

  private Predicate<NodeExtra> term(int depth) {
    if (depth < MAX_DEPTH && skip("(")) {
      Predicate<NodeExtra> inner = expression(depth + 1);
      return skip(")") ? inner : null;
    }
    Matcher parts = COMPARISON.matcher(text).region(position, text.length());
    if (!parts.lookingAt()) {
      return null;
    }
    position = parts.end();
    String key = parts.group(1);
    String operand = parts.group(3);
    IntPredicate holds =
        switch (parts.group(2)) {
          case "<" -> order -> order < 0;
          case "<=" -> order -> order <= 0;
          case ">" -> order -> order > 0;
          case ">=" -> order -> order >= 0;
          case "!=" -> order -> order != 0;
          default -> order -> order == 0;
        };
    return node -> node.compare(key, operand).stream().anyMatch(holds);
  }

  private boolean skip(String symbol) {
    boolean found = text.startsWith(symbol, position);
    position += found ? 1 : 0;
    return found;
  }
}
