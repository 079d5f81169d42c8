#!/bin/bash
# Splits a simulation across a Slurm job array. The second command merges the results:
#
#   parts=$(sbatch --parsable slurm.sh shop.nines)
#   sbatch --dependency=afterok:$parts --wrap 'nines merge parts/*.part'
#
# To repeat a task that was killed, use scontrol requeue, and then submit the merge again, because its dependency has
# failed. Do not submit a new array with only that task, because it would run as shard 1 of 1.
#
#SBATCH --job-name=nines
#SBATCH --array=1-10
#SBATCH --cpus-per-task=2
#SBATCH --time=1:00:00
set -e
mkdir -p parts
nines simulate "$1" --runs "${RUNS:-10000000}" --workers "${SLURM_CPUS_PER_TASK:-2}" --shard auto -o "parts/$SLURM_ARRAY_TASK_ID.part"
