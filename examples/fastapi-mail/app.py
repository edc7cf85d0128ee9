"""A sign-up that answers at once. Its mail is sent in the background, also after a crash or an outage."""

import os
import smtplib
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from email.message import EmailMessage

from fastapi import FastAPI
from pydantic import BaseModel, Field

from querator import AsyncClient, Item, Reject, Worker

client = AsyncClient()


class Signup(BaseModel):
    email: str = Field(pattern=r"^[\w.+-]+@[\w.-]+$", max_length=254)


def send_welcome(item: Item[Signup]) -> None:
    """Runs on a thread. If the mail server is down it raises, and is tried again later."""
    mail = EmailMessage()
    mail["From"] = "hello@example.com"
    mail["To"] = item.payload.email
    mail["Subject"] = "Welcome"
    mail["Message-ID"] = f"<{item.origin}@example.com>"  # The same for each attempt.
    mail.set_content("Thank you for signing up.")
    try:
        with smtplib.SMTP(
            os.environ.get("SMTP_SERVER", "localhost:8025"), local_hostname="localhost", timeout=20
        ) as smtp:
            smtp.send_message(mail)
    except smtplib.SMTPRecipientsRefused as error:
        if all(code >= 500 for code, _ in error.recipients.values()):
            raise Reject(f"no such mailbox: {item.payload.email}") from error
        raise


@asynccontextmanager
async def lifespan(_: FastAPI) -> AsyncIterator[None]:
    await client.put_queue("welcome-mail")
    async with client, Worker("welcome-mail", send_welcome, client=client):
        yield


app = FastAPI(lifespan=lifespan)


@app.post("/signup", status_code=202)
async def sign_up(signup: Signup) -> dict[str, str]:
    produced = await client.produce("welcome-mail", signup)
    return {"mail": produced.id}
