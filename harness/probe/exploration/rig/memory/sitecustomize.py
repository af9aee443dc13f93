"""Asks Idemstorm before each line that uses a variable which requests share, and waits for the answer.

So Idemstorm decides which request goes on. Python imports this file by itself when it starts.
"""

import collections.abc
import dis
import functools
import http.client
import linecache
import os
import sys
import threading
import types
import urllib.parse
import weakref

ROOT = os.getcwd() + os.sep
STEPS = urllib.parse.urlsplit(os.environ.get("IDEMSTORM_STEPS", "")).netloc

# A thread handles a request if one of these packages has called the code.
SERVERS = {"http", "socketserver", "wsgiref", "werkzeug", "flask", "django", "gunicorn", "waitress", "cheroot", "bottle", "falcon", "starlette", "anyio", "asgiref", "grpc"}

CONTAINERS = (collections.abc.MutableMapping, collections.abc.MutableSequence, collections.abc.MutableSet)
local = threading.local()
first_uses = {}  # of objects, by their id: a weak reference, and what marks the thread that used the object first


def names_of(code):
    """Yields each variable that code uses and others may use, with its line and whether it is written."""
    starts, line = dict(dis.findlinestarts(code)), None
    for i in dis.get_instructions(code):
        line = starts.get(i.offset) or line
        if i.opname.startswith(("LOAD_", "STORE_", "DELETE_")):
            outer = any(kind in i.opname for kind in ("GLOBAL", "NAME", "DEREF"))
            for name in i.argval if isinstance(i.argval, tuple) else (i.argval,):
                if isinstance(name, str) and (outer or "FAST" in i.opname and name in ("self", "cls")):
                    yield line, name, outer and not i.opname.startswith("LOAD_")


@functools.lru_cache(None)
def lines_of(code):
    """The variables of each line."""
    lines = {}
    for line, name, _ in names_of(code):
        lines.setdefault(line, set()).add(name)
    return lines


@functools.lru_cache(None)
def second_halves(code):
    """The instructions that write what their line has read before, as in count += 1. Others may write in between."""
    found, read, starts = set(), set(), dict(dis.findlinestarts(code))
    for i in dis.get_instructions(code):
        if starts.get(i.offset):
            read = set()
        if i.opname in ("STORE_GLOBAL", "STORE_DEREF", "STORE_ATTR") and i.argval in read or i.opname == "STORE_SUBSCR" and read & {"[]", "get", "pop"}:
            found.add(i.offset)
        read.add("[]" if i.opname == "BINARY_SUBSCR" or i.argrepr == "[]" else i.argval)
    return found


@functools.lru_cache(None)
def written_in(path):
    """The variables of a module that its functions write."""
    found, codes = set(), []
    with open(path, "rb") as source:
        codes.append(compile(source.read(), path, "exec"))
    for code in codes:
        codes += [c for c in code.co_consts if isinstance(c, types.CodeType)]
        if code.co_name != "<module>":
            found.update(name for _, name, written in names_of(code) if written)
    return found


@functools.lru_cache(None)
def ours(path):
    """Tells whether a file is Python code of the service. A compiled template has the name of its source."""
    path = os.path.abspath(path)
    return path.endswith(".py") and path.startswith(ROOT) and "-packages" + os.sep not in path and os.path.exists(path)


def is_shared(value, name, path):
    kind = type(value)
    if issubclass(kind, CONTAINERS) or name in written_in(path):
        return True
    module = sys.modules.get(kind.__module__)
    if kind in (type, types.FunctionType, types.ModuleType) or not ours(getattr(module, "__file__", None) or ""):
        return False
    mine = local.__dict__.setdefault("mark", object())
    try:
        reference, mark = first_uses.get(id(value), (None, None))
        if reference is None or reference() is not value:
            first_uses[id(value)] = (weakref.ref(value), mine)
            return False
    except TypeError:  # it takes no weak references
        return False
    return mark is not mine


def handles_request(frame):
    asyncio = sys.modules.get("asyncio")
    if asyncio and asyncio._get_running_loop():  # other requests go on only where this one awaits
        return False
    while frame:
        if frame.f_globals.get("__name__", "").partition(".")[0] in SERVERS:
            return True
        frame = frame.f_back
    return False


def ask(path, line, writes):
    place = "%s:%d %s%s" % (os.path.relpath(path, ROOT), line, "(write) " if writes else "", linecache.getline(path, line).strip())
    if not hasattr(local, "steps"):
        local.steps = http.client.HTTPConnection(STEPS)
    try:
        local.steps.request("GET", "/" + urllib.parse.quote(place, safe=""))
        local.steps.getresponse().read()
    except (OSError, http.client.HTTPException):
        del local.steps  # Idemstorm has gone, or wants this request to go on


def ask_if_shared(frame, event):
    code, writes = frame.f_code, event == "opcode"
    if event == "line" or writes and frame.f_lasti in second_halves(code):
        path = os.path.abspath(code.co_filename)
        names = lines_of(code).get(frame.f_lineno, ())
        values = {**frame.f_globals, **frame.f_locals} if names else {}
        if any([is_shared(values[name], name, path) for name in names if name in values]) and handles_request(frame.f_back):
            ask(path, frame.f_lineno, writes)


def at_line(frame, event, _):
    try:
        ask_if_shared(frame, event)
    except Exception:  # it would reach the service, and crash Python 3.12
        pass
    return at_line


def at_call(frame, event, _):
    if frame.f_code.co_name != "<module>" and ours(frame.f_code.co_filename):
        frame.f_trace_opcodes = True
        return at_line


# The service may have a sitecustomize of its own.
me = sys.modules.pop(__name__)
sys.path = [folder for folder in sys.path if os.path.abspath(folder) != os.path.dirname(os.path.abspath(__file__))]
try:
    import sitecustomize  # noqa: F401
except ImportError:
    sys.modules[__name__] = me

if STEPS:
    threading.settrace(at_call)
    sys.settrace(at_call)
