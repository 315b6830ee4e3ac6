package baton.client;

import baton.protocol.net.OwnHost;
import baton.protocol.type.Behaviour;
import baton.protocol.type.Release;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The variables that sbatch adds to a job's environment. slurmd and srun rely on them. */
final class JobEnvironment {
  private static final Path PROCESS_STATUS = Path.of("/proc/self/status");
  private static final Pattern UMASK = Pattern.compile("(?m)^Umask:\\s*(\\d+)$");

  private static final String EXTERNAL_LAUNCHER = "--external-launcher";
  private static final Map<String, String> FOR_MPIRUN =
      Map.of(
          "HYDRA_BOOTSTRAP", "slurm",
          "HYDRA_LAUNCHER_EXTRA_ARGS", EXTERNAL_LAUNCHER,
          "I_MPI_HYDRA_BOOTSTRAP", "slurm",
          "I_MPI_HYDRA_BOOTSTRAP_EXEC_EXTRA_ARGS", EXTERNAL_LAUNCHER,
          "OMPI_MCA_plm_slurm_args", EXTERNAL_LAUNCHER,
          "PRTE_MCA_plm_slurm_args", EXTERNAL_LAUNCHER);

  private JobEnvironment() {}

  static List<String> of(BatchJob job, JobSize size, ControllerFacts controller) {
    Release release = controller.release();
    Map<String, String> all = new TreeMap<>(job.environment());
    job.option(SbatchOption.JOB_NAME).ifPresent(name -> all.put("SLURM_JOB_NAME", name));
    job.option(SbatchOption.DEPENDENCY).ifPresent(text -> all.put("SLURM_JOB_DEPENDENCY", text));
    job.option(SbatchOption.GPUS).ifPresent(text -> all.put("SLURM_GPUS", text));
    job.option(SbatchOption.GPUS_PER_NODE).ifPresent(text -> all.put("SLURM_GPUS_PER_NODE", text));
    size.tasks().ifPresent(count -> all.put("SLURM_NTASKS", count.toString()));
    size.tasks().ifPresent(count -> all.put("SLURM_NPROCS", count.toString()));
    size.tasksPerNode().ifPresent(count -> all.put("SLURM_NTASKS_PER_NODE", count.toString()));
    size.cpusPerTask().ifPresent(count -> all.put("SLURM_CPUS_PER_TASK", count.toString()));
    size.tresPerTask(release).ifPresent(tres -> all.put("SLURM_TRES_PER_TASK", tres));
    job.option(SbatchOption.OPEN_MODE)
        .filter(mode -> Behaviour.SBATCH_EXPORTS_THE_OPEN_MODE.in(release))
        .ifPresent(mode -> all.put("SLURM_OPEN_MODE", mode.equalsIgnoreCase("append") ? "a" : "t"));
    // If this process runs in a job, srun would ask that job's node for the new job's steps.
    all.remove("SLURM_STEPMGR");
    if (Behaviour.SBATCH_PREPARES_MPIRUN.in(release)) {
      addForMpirun(all, controller.hydraUsesSrun() ? "slurm" : "");
    }
    all.put("SLURM_PRIO_PROCESS", "0");
    all.put("SLURM_SUBMIT_DIR", System.getProperty("user.dir"));
    all.putAll(ofThisProcess());
    return all.entrySet().stream().map(one -> one.getKey() + "=" + one.getValue()).toList();
  }

  /** Hydra would pass srun's option to another launcher that the user has chosen, such as ssh. */
  private static void addForMpirun(Map<String, String> all, String siteLauncher) {
    FOR_MPIRUN.forEach((name, value) -> {
      String launcher = name.startsWith("I_MPI") ? "I_MPI_HYDRA_BOOTSTRAP" : "HYDRA_BOOTSTRAP";
      if (!name.contains("HYDRA") || all.getOrDefault(launcher, siteLauncher).equals("slurm")) {
        all.putIfAbsent(name, value);
      }
    });
  }

  private static Map<String, String> ofThisProcess() {
    try {
      Matcher umask = UMASK.matcher(Files.readString(PROCESS_STATUS, StandardCharsets.ISO_8859_1));
      return Map.of(
          "SLURM_SUBMIT_HOST",
          OwnHost.name(),
          "SLURM_UMASK",
          umask.find() ? umask.group(1) : "0022");
    } catch (IOException notLinux) {
      return Map.of();
    }
  }
}
