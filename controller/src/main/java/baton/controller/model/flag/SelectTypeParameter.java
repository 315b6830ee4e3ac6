package baton.controller.model.flag;

import baton.protocol.type.Behaviour;
import baton.protocol.type.Release;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Words of SelectTypeParameters, each one bit on the wire. */
public enum SelectTypeParameter implements WireFlag {
  CR_CPU(0x1),
  CR_SOCKET(0x2),
  CR_CORE(0x4),
  CR_MEMORY(0x10),
  ENFORCE_BINDING_GRES(0x40),
  ONE_TASK_PER_SHARING_GRES(0x80),
  CR_ONE_TASK_PER_CORE(0x100),
  CR_PACK_NODES(0x200),
  LL_SHARED_GRES(0x400),
  CR_NO_DIST_TOPO_BLOCK(0x800),
  CR_CORE_DEFAULT_DIST_BLOCK(0x1000),
  CR_LLN(0x4000),
  MULTIPLE_SHARING_GRES_PJ(0x8000);

  /** What each shares out; at most one of them may be given. */
  private static final Map<String, Set<SelectTypeParameter>> RESOURCES =
      Map.of(
          "CR_CPU", EnumSet.of(CR_CPU),
          "CR_CPU_MEMORY", EnumSet.of(CR_CPU, CR_MEMORY),
          "CR_CORE", EnumSet.of(CR_CORE),
          "CR_CORE_MEMORY", EnumSet.of(CR_CORE, CR_MEMORY),
          "CR_SOCKET", EnumSet.of(CR_SOCKET),
          "CR_SOCKET_MEMORY", EnumSet.of(CR_SOCKET, CR_MEMORY),
          "CR_MEMORY", EnumSet.of(CR_MEMORY));

  /** Words of older releases that say nothing any more. */
  private static final Set<String> WITHOUT_EFFECT =
      Set.of("OTHER_CONS_RES", "OTHER_CONS_TRES", "CR_ALLOCATE_FULL_SOCKET");

  private final int bit;

  SelectTypeParameter(int bit) {
    this.bit = bit;
  }

  @Override
  public int bit() {
    return bit;
  }

  /** False if that release's programs refuse the word. */
  public boolean isKnownIn(Release release) {
    return switch (this) {
      case ENFORCE_BINDING_GRES,
          ONE_TASK_PER_SHARING_GRES,
          LL_SHARED_GRES,
          MULTIPLE_SHARING_GRES_PJ ->
          Behaviour.SELECT_PARAMETERS_COVER_GRES.in(release);
      case CR_NO_DIST_TOPO_BLOCK -> Behaviour.SELECT_PARAMETERS_COVER_RANKS.in(release);
      default -> true;
    };
  }

  /** Whether jobs get whole cores or sockets, not single threads. */
  public static boolean allocatesCores(long field) {
    return CR_CORE.isIn(field) || CR_SOCKET.isIn(field);
  }

  /** The u16 of the wire. */
  public static int bits(Set<SelectTypeParameter> parameters) {
    int bits = 0;
    for (SelectTypeParameter parameter : parameters) {
      bits |= parameter.bit;
    }
    return bits;
  }

  /** Reads the words; empty if one is unknown or they exclude each other. */
  public static Optional<EnumSet<SelectTypeParameter>> parse(String text) {
    EnumSet<SelectTypeParameter> parameters = EnumSet.noneOf(SelectTypeParameter.class);
    int resources = 0;
    for (String word : Words.of(text)) {
      String upper = word.toUpperCase(Locale.ROOT);
      if (RESOURCES.containsKey(upper)) {
        parameters.addAll(RESOURCES.get(upper));
        resources++;
      } else if (isOption(upper)) {
        parameters.add(valueOf(upper));
      } else if (!WITHOUT_EFFECT.contains(upper)) {
        return Optional.empty();
      }
    }
    boolean excluded = parameters.contains(CR_CPU) && parameters.contains(CR_ONE_TASK_PER_CORE);
    return resources > 1 || excluded ? Optional.empty() : Optional.of(parameters);
  }

  /** What slurmctld takes where the key says nothing: select/linear gives out whole nodes. */
  public static EnumSet<SelectTypeParameter> absent(String selectType) {
    return sharesNodes(selectType)
        ? EnumSet.of(CR_CORE, CR_MEMORY)
        : EnumSet.noneOf(SelectTypeParameter.class);
  }

  /** Whether a plugin gives out parts of nodes: cons_tres, and cons_res up to 23.02. */
  private static boolean sharesNodes(String selectType) {
    return selectType.contains("cons_");
  }

  /** False where slurmctld ends at once, as the plugin cannot give out what the words say. */
  public static boolean fit(String selectType, Set<SelectTypeParameter> parameters) {
    boolean parts =
        parameters.contains(CR_CPU)
            || parameters.contains(CR_CORE)
            || parameters.contains(CR_SOCKET);
    return selectType.contains("linear") ? !parts : parts || !sharesNodes(selectType);
  }

  private static boolean isOption(String upper) {
    for (SelectTypeParameter parameter : values()) {
      if (parameter.name().equals(upper)) {
        return true;
      }
    }
    return false;
  }
}
