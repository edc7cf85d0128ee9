"""Lets a handler continue after it has caught a step's error, as `strict=True` and `strict=False` do.

This package is frozen. `CaughtErrors` is the rule of those modes.
"""

from .rules import CaughtErrors

__all__ = ["CaughtErrors"]
