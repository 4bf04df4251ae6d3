"""A client for the HTTP API of nexad. It needs only the standard library."""

from .client import Client, Event, Job, Node
from .transport import ApiError

__all__ = ["ApiError", "Client", "Event", "Job", "Node"]
