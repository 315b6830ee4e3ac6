package example;

import baton.client.BatchJob;
import baton.client.Job;
import baton.client.JobId;
import baton.client.Slurm;
import java.time.Duration;

public final class Hello {
  private Hello() {}

  public static void main(String[] arguments) throws Exception {
    try (Slurm slurm = Slurm.connect()) {
      BatchJob hello =
          BatchJob.command("echo Hello from $(hostname)")
              .name("hello")
              .timeLimit(Duration.ofMinutes(5))
              .output("hello-%j.out")
              .build();
      JobId id = slurm.submit(hello);
      System.out.println("Submitted job " + id + " to Slurm " + slurm.release());
      Job job = slurm.await(id);
      System.out.println("Job " + id + " is " + job.state() + " on " + job.nodes());
    }
  }
}
