package baton.controller.rules.fit;

import baton.controller.model.ClusterConfig;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.setting.SchedulerParameters;
import baton.protocol.error.SlurmError;
import baton.protocol.type.Behaviour;
import baton.protocol.type.Release;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A job's constraint on node features ({@code -C}): names joined by {@code &} or {@code |}, read
 * from left to right without precedence, with one level of parentheses. A comma means {@code &}.
 *
 * <p>{@code fast*2} wants at least two such nodes among those that the job gets. In brackets, names
 * joined by {@code |} are alternatives of which all nodes have the same one, and counts joined by
 * {@code &} want different nodes. Immutable; any thread.
 *
 * <p>Source of the behaviour: 22.05 src/slurmctld/job_scheduler.c, node_scheduler.c.
 */
public final class Constraints {
  private static final Constraints NONE = new Constraints(List.of());

  /** How a name is joined to the next. */
  public enum Joint {
    AND,
    OR,
    /** {@code &} in brackets: other nodes. */
    APART,
    /** {@code |} in brackets: one of these for all nodes. */
    EITHER,
    END;

    boolean isBracketed() {
      return this == APART || this == EITHER;
    }
  }

  /**
   * One name.
   *
   * @param count nodes that must have it; 0 if nothing is said
   * @param grouped whether the next name stands in the same parentheses
   */
  record Term(String name, int count, boolean grouped, Joint next) {}

  /** A name or a group in parentheses. */
  record Part(List<Term> members) {
    Term last() {
      return members.getLast();
    }

    boolean accepts(Set<String> features) {
      boolean result = features.contains(members.get(0).name());
      for (int i = 1; i < members.size(); i++) {
        boolean has = features.contains(members.get(i).name());
        result = members.get(i - 1).next() == Joint.AND ? result && has : result || has;
      }
      return result;
    }
  }

  /**
   * A number of nodes that must have something.
   *
   * @param apart whether nodes that count already for another part do not count here
   * @param endsApart whether this part and all later ones are of nodes that need not be the same
   */
  public record Count(Part part, int nodes, boolean apart, boolean endsApart) {
    public boolean accepts(Set<String> features) {
      return part.accepts(features);
    }

    /** What is asked of these nodes when they are selected before the job's others. */
    public JobRequest partOf(JobRequest whole) {
      JobRequest.Builder own =
          whole.toBuilder().minCpus(nodes).minNodes(nodes).requiredNodes(null).nodeCounts(null);
      if (whole.tasksPerNode() > 0) {
        own.taskCount((long) nodes * whole.tasksPerNode());
      }
      return own.build();
    }
  }

  private final List<Term> terms;
  private final List<Count> counts;
  private final List<Part> alternatives;

  private Constraints(List<Term> terms) {
    this.terms = List.copyOf(terms);
    List<Part> parts = parts(this.terms);
    this.counts = counts(parts);
    this.alternatives = alternatives(parts);
  }

  /** The expression as slurmctld keeps it; null for none. */
  public static String normal(String expression) {
    return expression == null || expression.isEmpty() ? null : expression.replace(',', '&');
  }

  /** The constraint under which a job was started, or would be; null for none. */
  public static String inForce(Job job) {
    return job.preferred() ? job.request().prefer() : job.request().features();
  }

  /** Whether {@link #of} reads an expression. */
  public static boolean isReadable(String expression) {
    return expression == null
        || expression.isEmpty()
        || ConstraintReader.read(normal(expression), Release.OLDEST) != null;
  }

  /** True for an expression such as {@code (fast)ssd}, whose last name {@link #of} ignores. */
  public static boolean lacksOperator(String expression) {
    return expression != null
        && !expression.isEmpty()
        && ConstraintReader.lacksOperator(normal(expression));
  }

  /** Whether all nodes must have the same one of several features: {@code [a|b]}. */
  public boolean wantsOneOfAll() {
    return terms.stream().anyMatch(term -> term.next() == Joint.EITHER);
  }

  /** Reads an expression that {@link #refusal} let pass; null or empty constrains nothing. */
  public static Constraints of(String expression) {
    if (expression == null || expression.isEmpty()) {
      return NONE;
    }
    List<Term> terms = ConstraintReader.read(normal(expression), Release.OLDEST);
    if (terms == null) {
      throw new IllegalStateException("accepted a job with the constraint " + expression);
    }
    return new Constraints(terms);
  }

  /** SchedulerParameters=ignore_constraint_validation: a job may need what no node has yet. */
  public static boolean areUnchecked(ClusterConfig config) {
    return SchedulerParameters.IGNORE_CONSTRAINT_VALIDATION.in(config)
        && Behaviour.KNOWS_IGNORE_CONSTRAINT_VALIDATION.in(EmulatedRelease.of(config));
  }

  /**
   * Why an expression is refused; null if it is not.
   *
   * @param known the features that some node has; null if that does not matter
   * @param release whose rules they are
   */
  public static SlurmError refusal(String expression, Set<String> known, Release release) {
    if (expression == null || expression.isEmpty()) {
      return null;
    }
    List<Term> terms = ConstraintReader.read(normal(expression), release);
    boolean right =
        terms != null
            && ConstraintReader.isConsistent(terms)
            && terms.stream().allMatch(term -> known == null || known.contains(term.name()));
    return right ? null : SlurmError.ESLURM_INVALID_FEATURE;
  }

  /**
   * The same for what a job prefers ({@code --prefer}). Up to 22.05 most mistakes are named as if
   * they were in the constraint.
   */
  public static SlurmError refusalOfPreference(
      String expression, Set<String> known, Release release) {
    SlurmError refusal = refusal(expression, known, release);
    boolean asFeature =
        refusal != null
            && !Behaviour.PREFERENCES_HAVE_THEIR_ERROR.in(release)
            && ConstraintReader.read(normal(expression), release) == null
            && !ConstraintReader.isUnbalanced(normal(expression));
    return refusal == null || asFeature ? refusal : SlurmError.ESLURM_INVALID_PREFER;
  }

  /** True if a node with these features may be among the job's nodes. */
  public boolean accepts(Set<String> features) {
    if (!counts.isEmpty()) {
      return true;
    }
    boolean whole = true;
    boolean group = true;
    boolean inGroup = false;
    Joint last = Joint.AND;
    Joint beforeGroup = Joint.AND;
    for (Term term : terms) {
      if (term.grouped() && !inGroup) {
        inGroup = true;
        group = true;
        beforeGroup = last;
        last = Joint.AND;
      }
      boolean value = inGroup ? group : whole;
      boolean has = features.contains(term.name());
      if (!term.next().isBracketed()) {
        value = last == Joint.AND ? value && has : last == Joint.OR ? value || has : value;
      }
      if (inGroup) {
        group = value;
      } else {
        whole = value;
      }
      if (inGroup && !term.grouped()) {
        whole = beforeGroup == Joint.AND ? whole && group : whole || group;
        inGroup = false;
      }
      last = term.next();
    }
    return whole;
  }

  /**
   * The sets of features that each satisfy an expression without brackets and counts, from left to
   * right. Empty if there are more than {@code limit}.
   */
  List<List<String>> combinations(int limit) {
    List<List<String>> whole = List.of(List.of());
    Joint beforePart = Joint.AND;
    for (Part part : parts(terms)) {
      List<List<String>> group = List.of(List.of());
      Joint joint = Joint.AND;
      for (Term term : part.members()) {
        group = combined(group, joint, List.of(List.of(term.name())));
        joint = term.next();
        if (group.size() > limit) {
          return List.of();
        }
      }
      whole = combined(whole, beforePart, group);
      beforePart = joint;
      if (whole.size() > limit) {
        return List.of();
      }
    }
    return whole;
  }

  private static List<List<String>> combined(
      List<List<String>> left, Joint joint, List<List<String>> right) {
    if (joint != Joint.AND) {
      return Stream.concat(left.stream(), right.stream()).toList();
    }
    List<List<String>> product = new ArrayList<>();
    for (List<String> one : left) {
      right.forEach(
          other -> product.add(Stream.concat(one.stream(), other.stream()).distinct().toList()));
    }
    return Collections.unmodifiableList(product);
  }

  /** The features that are named, whatever joins them. */
  public Set<String> names() {
    return terms.stream().map(Term::name).collect(Collectors.toSet());
  }

  public boolean isNone() {
    return terms.isEmpty();
  }

  /** Numbers of nodes, in the order in which they are looked for. */
  public List<Count> counts() {
    return counts;
  }

  /** The fewest nodes that can satisfy all counts, whatever features the nodes have. */
  long leastCountedNodes() {
    long least = 0;
    for (Count count : counts) {
      least = count.apart() ? least + count.nodes() : Math.max(least, count.nodes());
    }
    return least;
  }

  /** True if counts are of different nodes: then no alternative is for all of them. */
  public boolean isApart() {
    return counts.stream().anyMatch(Count::endsApart);
  }

  /** How many alternatives there are in brackets; 0 for none. */
  public int alternatives() {
    return alternatives.size();
  }

  /** True if a node with these features is of an alternative. */
  public boolean isOf(int alternative, Set<String> features) {
    return alternatives.get(alternative).accepts(features);
  }

  /**
   * The alternatives that are tried for a job with required nodes, in order. Each of these nodes
   * must be of that alternative, or of one that was passed over since the last trial.
   *
   * @param required the features of each required node
   */
  public List<Integer> alternativesWith(List<Set<String>> required) {
    List<Integer> tried = new ArrayList<>();
    List<Set<String>> unseen = new ArrayList<>(required);
    for (int i = 0; i < alternatives.size(); i++) {
      unseen.removeIf(alternatives.get(i)::accepts);
      if (unseen.isEmpty()) {
        tried.add(i);
        unseen.addAll(required);
      }
    }
    return tried;
  }

  private static List<Part> parts(List<Term> terms) {
    List<Part> parts = new ArrayList<>();
    List<Term> members = new ArrayList<>();
    for (Term term : terms) {
      members.add(term);
      if (!term.grouped()) {
        parts.add(new Part(List.copyOf(members)));
        members.clear();
      }
    }
    return List.copyOf(parts);
  }

  private static List<Count> counts(List<Part> parts) {
    List<Count> found = new ArrayList<>();
    boolean apart = false;
    for (Part part : parts) {
      Term last = part.last();
      if (last.count() > 0) {
        boolean endsApart = apart || last.next() == Joint.APART;
        found.add(new Count(part, last.count(), apart, endsApart));
        apart = endsApart;
      }
    }
    return List.copyOf(found);
  }

  private static List<Part> alternatives(List<Part> parts) {
    List<Part> found = new ArrayList<>();
    boolean bracketed = false;
    for (Part part : parts) {
      boolean next = part.last().next().isBracketed();
      if (next || bracketed) {
        found.add(part);
      }
      bracketed = next;
    }
    return List.copyOf(found);
  }
}
