"""Today's SDK ends the jobs that released SDKs have begun. `record.py` has made the recordings."""

import json
from pathlib import Path

import pytest
import recorded_workflows

from querator import Dead, Tasks
from querator.testing import Simulation

JOBS = {
    f"{file.stem}/{name}": job
    for file in sorted(Path(__file__).parent.glob("*.json"))
    for name, job in json.loads(file.read_text("utf-8"))["jobs"].items()
}
EXPECTED = {
    "typed_values": (["ship"], [True, 7, True, "approval", "ada"]),
    "values_without_types": ([], {"17": "1.50"}),
    "rejected_step": (["ship"], "declined"),
    "used_attempts": (["ship"], None),
    "compensation": (["apologize"], "rejected: declined"),
    "caught_error": (["ship"], 402),
    "caught_sdk_error": (["ship"], None),
    "caught_with_compensation": (["apologize"], "rejected: not charged: 111"),
    "caught_before_failure": (["ship"], None),
    "caught_in_round": ([], 2),
    "caught_in_fan_out": ([], ["NoneType", "Declined"]),
    "caught_plain_errors": ([], []),
    "caught_errors_of_libraries": ([], [402, 402, 402, 402, "22012", "22012"]),
}
"""The steps that are left to run, and how the job ends."""

# That SDK stored nothing about a caught error, and its own replays also ran the step again.
UNRECORDED_ERROR = "0.4.0/caught_error"
INCOMPLETE_COPIES = {
    "0.8.0-errors/caught_with_lost_attribute": "this attribute of the step's error was not stored",
    "0.8.0-errors/caught_with_lost_class": "incomplete copy of the error of the step 'parse'",
}


def resume(recording, function=None, **options):
    """Returns the steps that ran, and how the job ended."""
    tasks = Tasks("shop", keep=86400)
    task = tasks.task(function or getattr(recorded_workflows, recording.partition("/")[2]))
    recorded_workflows.ran.clear()
    with Simulation(tasks, **options) as simulation:
        job = task.enqueue()
        for each in JOBS[recording]["checkpoints"]:
            simulation.fake._jobs.all[0].checkpoints.write(each, each.get("signal", False))
        job.signal("go")
        simulation.run()
        try:
            return recorded_workflows.ran, job.result(0)
        except Dead as dead:
            return recorded_workflows.ran, f"{dead.reason}: {dead.error}"


@pytest.mark.parametrize("crashes", [False, True])
@pytest.mark.parametrize("recording", sorted(JOBS.keys() - {UNRECORDED_ERROR, *INCOMPLETE_COPIES}))
def test_no_finished_or_caught_step_runs_again(recording, crashes):
    assert resume(recording, crash_after_steps=crashes) == EXPECTED[recording.partition("/")[2]]


def test_a_caught_step_without_a_record_runs_again_and_the_log_names_its_fallback(caplog):
    assert resume(UNRECORDED_ERROR) == (["card", "ship"], None)
    assert "steps='bank'" in caplog.text


def test_a_job_is_rejected_if_its_handler_no_longer_catches_a_stored_error():
    def without_fallback():
        recorded_workflows.step("card")

    ran, ending = resume("0.8.0/caught_error", without_fallback)

    assert ran == []
    assert ending.startswith("rejected: the step 'card' cannot run again")


@pytest.mark.parametrize(("recording", "error"), INCOMPLETE_COPIES.items())
def test_an_incomplete_copy_ends_the_job_instead_of_running_another_branch(recording, error):
    ran, ending = resume(recording)

    assert (ran, error in ending) == ([], True), ending
