"""Enqueues a task for each address on standard input."""

import sys

from tasks import welcome

for line in sys.stdin:
    welcome.delay(line.strip())
