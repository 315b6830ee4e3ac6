"""Integrates 4 / (1 + x * x) from 0 to 1. Each rank takes every size-th slice."""
from mpi4py import MPI

SLICES = 1_000_000

world = MPI.COMM_WORLD
middles = ((index + 0.5) / SLICES for index in range(world.rank, SLICES, world.size))
pi = world.reduce(sum(4 / (1 + x * x) for x in middles) / SLICES)
if world.rank == 0:
    print(f"{world.size} ranks: {pi:.6f}")
