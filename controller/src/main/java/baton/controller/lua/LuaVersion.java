package baton.controller.lua;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import baton.controller.conf.value.PluginDirectories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The versions of Lua that Baton carries. */
public enum LuaVersion {
  V5_1("5.1"),
  V5_4("5.4");

  private static final Pattern OVERRIDE = Pattern.compile("(?m)^--\\s*baton:\\s*lua\\s*5\\.(\\d)");
  private static final Pattern LIBRARY = Pattern.compile("liblua(?:-|\\.so\\.)?5\\.(\\d)");

  private final String label;

  LuaVersion(String label) {
    this.label = label;
  }

  /** The version that the script names in a comment, or else that of slurmctld's plugin. */
  static LuaVersion of(String source, LuaPlugin plugin, String pluginDir) {
    return named(OVERRIDE, source)
        .or(() -> linked(plugin, pluginDir))
        .orElseGet(() -> Files.exists(Path.of("/etc/debian_version")) ? V5_1 : V5_4);
  }

  private static Optional<LuaVersion> linked(LuaPlugin plugin, String pluginDir) {
    Stream<String> configured = pluginDir.isEmpty() ? Stream.of() : Stream.of(pluginDir.split(":"));
    return Stream.concat(configured, PluginDirectories.USUAL.stream())
        .flatMap(directory -> linkedBy(Path.of(directory, plugin.type() + "_lua.so")).stream())
        .findFirst();
  }

  private static Optional<LuaVersion> linkedBy(Path library) {
    try {
      return named(LIBRARY, Files.readString(library, ISO_8859_1));
    } catch (IOException notInstalledThere) {
      return Optional.empty();
    }
  }

  private static Optional<LuaVersion> named(Pattern pattern, String text) {
    Matcher minor = pattern.matcher(text);
    return minor.find() ? Optional.of(minor.group(1).equals("1") ? V5_1 : V5_4) : Optional.empty();
  }

  @Override
  public String toString() {
    return label;
  }
}
