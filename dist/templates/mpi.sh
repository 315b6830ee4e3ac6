#!/bin/bash
#SBATCH --job-name=mpi
#SBATCH --nodes=2
#SBATCH --ntasks-per-node=2
#SBATCH --time=10
# mpicc -o pi pi.c && sbatch mpi.sh ./pi, or: sbatch mpi.sh python3 pi.py
# pmix is for Open MPI. MPICH needs pmi2.
srun --mpi=pmix --kill-on-bad-exit "$@"
