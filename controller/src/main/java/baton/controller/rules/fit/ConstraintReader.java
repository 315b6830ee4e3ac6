package baton.controller.rules.fit;

import baton.controller.rules.fit.Constraints.Joint;
import baton.controller.rules.fit.Constraints.Term;
import baton.protocol.type.Behaviour;
import baton.protocol.type.Release;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Reads an expression of node features. Like slurmctld it forgives an operator at the end. It also
 * skips a name after a closing bracket, which only some releases refuse ({@link #lacksOperator}).
 */
final class ConstraintReader {
  private static final int NO_NUMBER = -1;

  private final String text;
  private final Release release;
  private final List<Term> terms = new ArrayList<>();
  private String name;
  private int count;
  private boolean inBrackets;
  private boolean inParentheses;
  private int brackets;
  private boolean countsOutside;
  private int at;

  private ConstraintReader(String text, Release release) {
    this.text = text;
    this.release = release;
  }

  /** The names of an expression; null if it is none. */
  static List<Term> read(String text, Release release) {
    ConstraintReader reader = new ConstraintReader(text, release);
    while (reader.at < text.length()) {
      if (!reader.step()) {
        return null;
      }
    }
    if (reader.name != null) {
      reader.add(Joint.END);
    }
    boolean several = reader.terms.size() > 1 && Behaviour.COUNTED_FEATURES_STAND_ALONE.in(release);
    boolean closed = !reader.inBrackets && !reader.inParentheses;
    return closed && !(reader.countsOutside && several) ? reader.terms : null;
  }

  /** True if parentheses are not closed, or brackets are closed that were not opened. */
  static boolean isUnbalanced(String text) {
    ConstraintReader reader = new ConstraintReader(text, Release.OLDEST);
    while (reader.at < text.length()) {
      boolean closes = text.charAt(reader.at) == ']';
      if (!reader.step()) {
        return closes;
      }
    }
    return reader.inParentheses && !reader.inBrackets;
  }

  /** True if a name directly follows a closing parenthesis or bracket. */
  static boolean lacksOperator(String text) {
    return IntStream.range(1, text.length())
        .anyMatch(at -> ")]".indexOf(text.charAt(at - 1)) >= 0 && !isSign(text.charAt(at)));
  }

  private static boolean isSign(char character) {
    return "&|*[]()".indexOf(character) >= 0;
  }

  /** Whether counts stand where they make sense: in brackets with {@code &} only. */
  static boolean isConsistent(List<Term> terms) {
    boolean apart = false;
    boolean either = false;
    for (Term term : terms) {
      if (term.next() == Joint.APART && term.count() == 0) {
        return false;
      }
      if (term.next() == Joint.EITHER && term.count() > 0) {
        return false;
      }
      if ((apart || either) && !term.grouped() && !term.next().isBracketed()) {
        if ((apart && term.count() == 0) || (either && term.count() > 0)) {
          return false;
        }
        apart = false;
        either = false;
      }
      apart |= term.next() == Joint.APART;
      either |= term.next() == Joint.EITHER;
    }
    return true;
  }

  /** Takes what stands at the next character; false if it cannot stand there. */
  private boolean step() {
    char next = text.charAt(at);
    switch (next) {
      case '*' -> {
        return number();
      }
      case '&', '|' -> {
        at++;
        return name != null && add(joint(next));
      }
      case '[' -> {
        at++;
        boolean allowed = name == null && !inBrackets && ++brackets == 1 && mayBracket();
        inBrackets = true;
        return allowed;
      }
      case ']' -> {
        at++;
        boolean allowed = name != null && inBrackets && mayBracket();
        inBrackets = false;
        return allowed;
      }
      case '(' -> {
        at++;
        boolean allowed = name == null && !inParentheses;
        inParentheses = true;
        return allowed;
      }
      case ')' -> {
        at++;
        boolean allowed = name != null && inParentheses;
        inParentheses = false;
        return allowed;
      }
      default -> word();
    }
    return true;
  }

  /** Whether brackets may open here. */
  private boolean mayBracket() {
    return !inParentheses || Behaviour.BRACKETS_IN_PARENTHESES.in(release);
  }

  private void word() {
    int begin = at;
    while (at < text.length() && !isSign(text.charAt(at))) {
      at++;
    }
    if (name == null) {
      name = text.substring(begin, at);
    }
  }

  private boolean number() {
    int begin = ++at;
    while (at < text.length() && Character.isDigit(text.charAt(at))) {
      at++;
    }
    count = at - begin > 9 ? NO_NUMBER : Integer.parseInt("0" + text.substring(begin, at));
    countsOutside |= !inBrackets;
    return name != null && count > 0 && !inParentheses;
  }

  private Joint joint(char operator) {
    boolean bracketed = inBrackets && !inParentheses;
    if (operator == '&') {
      return bracketed ? Joint.APART : Joint.AND;
    }
    return bracketed ? Joint.EITHER : Joint.OR;
  }

  private boolean add(Joint next) {
    terms.add(new Term(name, count, inParentheses, next));
    name = null;
    count = 0;
    return true;
  }
}
