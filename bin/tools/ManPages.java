import baton.dist.Baton;
import java.io.File;
import java.io.IOException;
import picocli.CommandLine;
import picocli.codegen.docgen.manpage.ManPageGenerator;

/** ManPages DIR: writes the manual of each command there, as AsciiDoc. Run by bin/package. */
final class ManPages {
  private ManPages() {}

  public static void main(String[] arguments) throws IOException {
    CommandLine baton = Baton.commandLine();
    nameNotes(baton);
    System.exit(
        ManPageGenerator.generateManPage(
            new File(arguments[0]),
            null,
            new boolean[] {false, false, false},
            false,
            baton.getCommandSpec()));
  }

  /** What stands below the options in --help is left out of a manual unless it has a heading. */
  private static void nameNotes(CommandLine command) {
    if (command.getCommandSpec().usageMessage().footer().length > 0) {
      command.getCommandSpec().usageMessage().footerHeading("Notes%n");
    }
    command.getSubcommands().values().forEach(ManPages::nameNotes);
  }
}
