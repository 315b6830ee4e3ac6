package baton.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/** docs/reference/commands.md is what --help prints. bin/reference writes it. */
final class CommandReferenceTest {
  private static final Path PAGE = Path.of("../docs/reference/commands.md");
  private static final int WIDTH = 100;

  @Test
  void thePageIsCurrent() throws IOException {
    StringBuilder page =
        new StringBuilder(
            "# Commands\n\n`bin/reference` generates this page from the definitions behind `--help`.\n");
    describe(Baton.commandLine().setUsageHelpAutoWidth(false).setUsageHelpWidth(WIDTH), page);
    if ("write".equals(System.getProperty("baton.reference"))) {
      Files.writeString(PAGE, page);
    }
    assertEquals(page.toString(), Files.readString(PAGE), "run bin/reference");
  }

  private static void describe(CommandLine command, StringBuilder page) {
    if (command.getCommandSpec().usageMessage().hidden()) {
      return;
    }
    page.append("\n## ").append(command.getCommandSpec().qualifiedName()).append("\n\n```\n");
    page.append(command.getUsageMessage(CommandLine.Help.Ansi.OFF)).append("```\n");
    command.getSubcommands().values().forEach(subcommand -> describe(subcommand, page));
  }
}
