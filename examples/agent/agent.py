"""A support agent that asks a model what to do next, and needs an approval for each risky tool call.

The conversation is the state of a loop, so the job resumes in its current round after a crash or a wait.
"""

import threading
import time
from dataclasses import dataclass

from querator import Again, Tasks, current_item

REMINDER_SECONDS = 2  # A real agent would wait for a day.
RISKY_TOOLS = ("refund", "close_account")

tasks = Tasks("support-agent", keep=3600)
reminded = threading.Event()


@dataclass
class Message:
    role: str
    text: str
    tool: str = ""
    """The tool that the model wants to call."""


@tasks.task
def agent(request: str) -> str:
    return current_item().loop("turns", turn, [Message("user", request)])


def turn(history: list[Message]) -> Again[list[Message]] | str:
    """One round asks the model, sends a reminder or calls a tool."""
    item, tool = current_item(), history[-1].tool
    if not tool:
        reply = item.once("think", lambda: ask_model(history), returns=Message, attempts=3)
        return Again([*history, reply]) if reply.tool else reply.text
    if tool in RISKY_TOOLS:
        approval = f"approve-{len(history)}"  # Each request has its own signal.
        if not item.pause("patience", REMINDER_SECONDS, signal=approval):
            item.once("remind", lambda: remind(tool))
            return Again(history)
        if not item.wait_for(approval, returns=bool):
            return Again([*history, Message("tool", f"{tool} was refused")])
    output = item.once("call", lambda: call_tool(tool, idempotency_key=item.step_key("call")))
    return Again([*history, Message("tool", output)])


def ask_model(history: list[Message]) -> Message:
    """Stands in for a language model."""
    print(f"the model reads a history of {len(history)}")
    outputs = [each.text for each in history if each.role == "tool"]
    if remaining := ["find_order", *RISKY_TOOLS][len(outputs) :]:
        return Message("assistant", "", remaining[0])
    return Message("assistant", ", ".join(outputs))


def call_tool(tool: str, idempotency_key: str) -> str:
    """Stands in for a service, which would use the key to recognise a call that a crash has repeated."""
    print("calling", tool)
    return f"{tool} succeeded"


def remind(tool: str) -> None:
    print(f"reminder: {tool} needs an approval")
    reminded.set()


if __name__ == "__main__":
    with tasks.worker():
        job = agent.enqueue("Refund my order, and close my account.")
        reminded.wait()  # The supervisor overlooks the first request.
        for approved in True, False:
            while not any(job.signal(name, approved).created for name in job.awaited_signals()):
                time.sleep(0.05)
        print(job.result())
