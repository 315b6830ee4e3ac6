/* Integrates 4 / (1 + x * x) from 0 to 1. Each rank takes every size-th slice. */
#include <mpi.h>
#include <stdio.h>

enum { SLICES = 1000000 };

int main(int argc, char **argv) {
  int rank, size;
  double part = 0, pi = 0;
  MPI_Init(&argc, &argv);
  MPI_Comm_rank(MPI_COMM_WORLD, &rank);
  MPI_Comm_size(MPI_COMM_WORLD, &size);
  for (int slice = rank; slice < SLICES; slice += size) {
    double x = (slice + 0.5) / SLICES;
    part += 4 / (1 + x * x) / SLICES;
  }
  MPI_Reduce(&part, &pi, 1, MPI_DOUBLE, MPI_SUM, 0, MPI_COMM_WORLD);
  if (rank == 0) {
    printf("%d ranks: %.6f\n", size, pi);
  }
  return MPI_Finalize();
}
