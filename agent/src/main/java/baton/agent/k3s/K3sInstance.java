package baton.agent.k3s;

import baton.agent.host.HostFile;
import baton.controller.snapshot.Digests;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The K3s that was started on this machine last, as it stands in a file.
 *
 * @param program its path
 * @param mode server or agent
 * @param conf SHA-256 of its configuration
 */
record K3sInstance(String program, String version, String mode, String conf) {
  private static final int LINES = 4;

  static K3sInstance of(Path program, String version, boolean isServer, String conf) {
    return new K3sInstance(
        program.toString(),
        version,
        isServer ? "server" : "agent",
        Digests.sha256Hex(conf.getBytes(StandardCharsets.UTF_8)));
  }

  static Optional<K3sInstance> read(Path file) throws IOException {
    if (!Files.exists(file)) {
      return Optional.empty();
    }
    List<String> lines = HostFile.readLines(file);
    return lines.size() == LINES
        ? Optional.of(new K3sInstance(lines.get(0), lines.get(1), lines.get(2), lines.get(3)))
        : Optional.empty();
  }

  boolean isServer() {
    return mode.equals("server");
  }

  String text() {
    return String.join("\n", program, version, mode, conf) + "\n";
  }

  /** For systemd: pods run on when K3s is started anew. */
  String unit() {
    return String.join(
        "\n",
        "# Written by Baton's agent.",
        "[Unit]",
        "Description=K3s, run by Baton's agent",
        "After=network-online.target",
        "Wants=network-online.target",
        "[Service]",
        // K3s says READY only once a server has answered, and systemctl would wait for that
        "Type=exec",
        "ExecStartPre=/bin/rm -f " + K3sService.PASSWORDS,
        "ExecStart=" + program + " " + mode,
        "KillMode=process",
        "Delegate=yes",
        "LimitNOFILE=1048576",
        "LimitNPROC=infinity",
        "TasksMax=infinity",
        "Restart=always",
        "RestartSec=5",
        "[Install]",
        "WantedBy=multi-user.target",
        "");
  }
}
