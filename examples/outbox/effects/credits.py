"""Credits an account exactly once, however often the job is delivered: python -m querator credits:tasks"""

import psycopg

from querator import Tasks, current_item, outbox_row

# The driver reads the connection settings from PGHOST, PGPORT, PGDATABASE, PGUSER and PGPASSWORD.
tasks = Tasks("credits")


@tasks.task
def credit(account: int, cents: int) -> None:
    item = current_item()
    with psycopg.connect() as db:  # The block is one transaction.
        inserted = db.execute(
            "INSERT INTO effects (queue, origin, name) VALUES (%s, %s, 'credit') ON CONFLICT DO NOTHING",
            (item.queue, item.origin),
        )
        if inserted.rowcount == 0:
            return  # An earlier attempt has committed.
        db.execute("UPDATE accounts SET cents = cents + %s WHERE id = %s", (cents, account))
        db.execute(
            "INSERT INTO querator_outbox (queue, kind, payload, options)"
            " VALUES (%(queue)s, %(kind)s, %(payload)s, %(options)s)",
            outbox_row("receipts", {"account": account}, kind="credited"),
        )
