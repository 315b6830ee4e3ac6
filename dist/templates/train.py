"""train.py CHECKPOINT EPOCHS: resumes from the checkpoint. After SIGUSR1 it exits with 75 at the next one."""
import json
import os
import signal
import sys
import threading
import time
from pathlib import Path


def train_one_epoch(weight: float) -> float:
    """Replace this with your model. An epoch must be shorter than the warning time in train.sh."""
    time.sleep(1)
    return weight - 0.1 * (weight - 3)


def save(state: dict, checkpoint: Path) -> None:
    """A job that is killed while it saves must still find the previous checkpoint."""
    temporary = checkpoint.with_suffix(".new")
    with temporary.open("w") as out:
        json.dump(state, out)
        out.flush()
        os.fsync(out.fileno())
    temporary.replace(checkpoint)


def main(checkpoint: Path, epochs: int) -> int:
    warned = threading.Event()
    signal.signal(signal.SIGUSR1, lambda *_: warned.set())
    state = json.loads(checkpoint.read_text()) if checkpoint.exists() else {"epoch": 0, "weight": 0.0}
    while state["epoch"] < epochs:
        if warned.is_set():
            return os.EX_TEMPFAIL
        state = {"epoch": state["epoch"] + 1, "weight": train_one_epoch(state["weight"])}
        save(state, checkpoint)
        print("epoch", state["epoch"])
    return 0


if __name__ == "__main__":
    sys.exit(main(Path(sys.argv[1]), int(sys.argv[2])))
