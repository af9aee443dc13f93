"""Idemstorm loads this file into each Python process of a test.

It logs the long sleeps and timers of the project's own code, shortens those that the file "short" lists, and fires
those that a new line of "fire" lists. The jobs of Celery beat and APScheduler count as timers. No clock moves.
"""

import functools
import os
import sys
import time
from types import FunctionType, MethodType

TYPE_CHECKING = False  # the module typing would slow each start
if TYPE_CHECKING:
    from collections.abc import Callable, Iterator
    from types import FrameType, ModuleType
    from typing import Any

LEAST_SECONDS = 0.5
FASTER_BY = 250
LOOK_EVERY = 0.25
LEAST_FIRED = 1.5
CLOCKS = ("time", "time_ns", "monotonic", "monotonic_ns", "now", "utcnow", "today", "localtime", "gmtime")
HERE = os.path.dirname(os.path.abspath(__file__))
FOLDER = os.path.dirname(HERE)
STANDARD_LIBRARY = os.path.dirname(os.__file__) + os.sep


def is_own(path):
    return not path.startswith((STANDARD_LIBRARY, HERE, "<")) and "-packages" + os.sep not in path


def site_of(frame):
    """Names the line of a sleep with its callers, since one function often serves sleeps, loops and time-outs."""
    lines = []
    while frame and len(lines) < 3:
        path = frame.f_code.co_filename
        if not is_own(path):
            break
        lines.append("%s:%d" % (os.path.relpath(path), frame.f_lineno))
        frame = frame.f_back
    return " from ".join(lines)


def site_of_job(frame):
    """Names the project's function that a library holds while it sleeps, as a decorator that repeats it does."""
    if "-packages" + os.sep not in frame.f_code.co_filename:
        return ""
    for value in list(frame.f_locals.values()):
        if type(value) in (FunctionType, MethodType):
            code = value.__code__
            if is_own(code.co_filename):
                return "%s:%d" % (os.path.relpath(code.co_filename), code.co_firstlineno)
    return ""


began = {}  # by site: how long the file "fire" was before the test could learn of its last timer


def log(event, seconds, site):
    if not site:
        return
    if event in ("begin", "set", "every"):
        began[site] = len(read_orders())
    try:
        with open(os.path.join(FOLDER, "log"), "a", encoding="utf-8") as file:
            file.write("%s\t%d\t%d\t%s\n" % (event, time.time() * 1000, seconds * 1000, site))
    except Exception:  # the test then shortens nothing
        pass


def report():
    """Tells the test that this process has the preload."""
    log("loaded", 0, str(os.getpid()))


def begin(seconds, event="begin"):
    """Returns how long to sleep, and the site. That is empty for a sleep that is to be left alone."""
    try:
        site = seconds >= LEAST_SECONDS and site_of(sys._getframe(2))
        if not site:
            return seconds, ""
        with open(os.path.join(FOLDER, "short"), encoding="utf-8") as file:
            short = site in file.read().split("\n")
    except Exception:
        return seconds, ""
    log(event, seconds, site)
    return seconds / FASTER_BY if short else seconds, site


def read_orders() -> str:
    try:
        with open(os.path.join(FOLDER, "fire"), encoding="utf-8") as file:
            return file.read()
    except Exception:  # the test then misses the confirmation
        return ""


class Hurry:
    """Cuts a long wait into parts, and ends it when the test fires its site."""

    def __init__(self, seconds: float, site: str) -> None:
        self.seconds, self.site = seconds, site

    def __iter__(self) -> "Iterator[float]":
        if not self.site or self.seconds < LEAST_FIRED:
            return iter([self.seconds])
        return self.parts(time.monotonic() + self.seconds, began[self.site])

    def parts(self, end: float, obeyed: int) -> "Iterator[float]":
        left = self.seconds
        while left > 0:
            yield min(left, LOOK_EVERY)
            left = end - time.monotonic()
            if self.site in read_orders()[obeyed:].replace("\n", "\t").split("\t"):
                log("hurried", self.seconds, self.site)
                watch_clock(self.site)
                return


def watch_clock(site: str) -> None:
    """Logs if a timer that was fired reads the time. It may then do nothing, since its time has not come."""
    events = iter(range(10_000))

    def look(frame: "FrameType", event: str, called: object) -> None:
        reads = event == "c_call" and getattr(called, "__name__", "") in CLOCKS and is_own(frame.f_code.co_filename)
        if reads:
            log("clock", 0, site)
        if reads or next(events, None) is None or frame.f_code is begin.__code__:
            sys.setprofile(None)

    if sys.getprofile() is None:
        sys.setprofile(look)


class LibraryPause:
    """Logs the sleep of a library between two runs of a job as a timer. It is never shortened."""

    def __init__(self, seconds):
        self.seconds = seconds
        try:
            self.site = seconds >= LEAST_SECONDS and site_of_job(sys._getframe(2))
        except Exception:
            self.site = ""

    def __enter__(self):
        log("every", self.seconds, self.site)
        return self.site

    def __exit__(self, *_):
        log("clear", self.seconds, self.site)


class Sleep:
    """Takes the place of time.sleep. Like a built-in function, it binds to no instance, and is pickled by its name."""

    def __init__(self, real):
        functools.update_wrapper(self, real)

    def __call__(self, seconds):
        lasts, site = begin(seconds)
        with LibraryPause(seconds) as job:
            for part in Hurry(lasts, site or job):
                self.__wrapped__(part)
        log("end", seconds, site)

    def __reduce__(self):
        return "sleep"


def wrap_asyncio(asyncio):
    real = asyncio.sleep

    @functools.wraps(real)
    async def sleep(delay, *args, **named):
        lasts, site = begin(delay)
        try:
            with LibraryPause(delay) as job:
                for part in Hurry(lasts, site or job):
                    result = await real(part, *args, **named)
        except asyncio.CancelledError:
            log("clear", delay, site)
            raise
        log("end", delay, site)
        return result

    asyncio.sleep = sleep
    wrap_call_later(asyncio)


class Callback:
    """Logs once how a timer has ended."""

    def __init__(self, function, seconds, site):
        self.function, self.seconds, self.site = function, seconds, site

    def __call__(self, *args, **named):
        self.finish("fire")
        return self.function(*args, **named)

    def finish(self, event):
        log(event, self.seconds, self.site)
        self.site = ""


def wrap_cancel(timer_class, attribute):
    real = timer_class.cancel

    def cancel(self):
        callback = getattr(self, attribute, None)
        if isinstance(callback, Callback):
            callback.finish("clear")
        return real(self)

    timer_class.cancel = cancel


def wrap_call_later(asyncio):
    real = asyncio.BaseEventLoop.call_later

    def call_later(self, delay, callback, *args, **named):
        lasts, site = begin(delay, "set")
        if not site:
            return real(self, delay, callback, *args, **named)
        logged = Callback(callback, delay, site)
        handle, parts = real(self, lasts, logged, *args, **named), iter(Hurry(lasts, site))

        def look() -> None:
            if logged.site and (part := next(parts, None)) is not None:
                real(self, part, look)
            elif logged.site:
                logged.finish("fire")
                handle.cancel()
                self.call_soon(callback, *args, **named)

        if lasts >= LEAST_FIRED:
            look()
        return handle

    asyncio.BaseEventLoop.call_later = call_later
    wrap_cancel(asyncio.TimerHandle, "_callback")


def wrap_threading(threading):
    timer_class, real_wait = threading.Timer, threading.Event.wait

    def start(self):
        lasts, site = begin(self.interval, "set")
        if site:
            self.function = Callback(self.function, self.interval, site)
            self.interval, parts = lasts, iter(Hurry(lasts, site))
            self.finished.wait = lambda _: any(real_wait(self.finished, part) for part in parts)
        return super(timer_class, self).start()

    def wait(self, timeout=None):  # as in: while not stopped.wait(30)
        lasts, site = begin(timeout, "set")
        with LibraryPause(timeout) as job:
            is_set = any(real_wait(self, part) for part in Hurry(lasts, site or job))
        log("clear" if is_set else "fire", timeout, site)
        return is_set

    timer_class.start = start
    threading.Event.wait = wait
    wrap_cancel(timer_class, "function")


class Watched(dict):
    """Is an invented answer, and logs the members that the service looks for."""

    def __missing__(self, name: object) -> None:
        log("member", 0, str(name))
        raise KeyError(name)

    def __contains__(self, name: object) -> bool:
        log("member", 0, str(name))
        return super().__contains__(name)

    def __len__(self) -> int:
        log("member", 0, "*")
        return super().__len__()

    def get(self, name: object, default: object = None) -> object:
        log("member", 0, str(name))
        return super().get(name, default)


def wrap_json(json: "ModuleType") -> None:
    real = json.JSONDecoder.decode

    def decode(self: object, text: str, *args: "Any", **named: "Any") -> object:
        return Watched() if text == "{ \t \t}" else real(self, text, *args, **named)

    json.JSONDecoder.decode = decode


class Jobs:
    """Logs the jobs of a scheduler as timers, and runs those that the test fires."""

    def __init__(self) -> None:
        self.runs: "dict[str, Callable[[], object]]" = {}
        self.obeyed = len(read_orders())

    def add(self, name: str, seconds: float, run: "Callable[[], object]") -> None:
        site = "the scheduled job " + " ".join(name.split())
        if site not in self.runs:
            log("every", seconds, site)
        self.runs[site] = run

    def obey(self) -> None:
        orders = read_orders()
        sites, self.obeyed = orders[self.obeyed :].replace("\n", "\t").split("\t"), len(orders)
        for site, run in list(self.runs.items()):
            if site in sites:
                run()
                log("hurried", 0, site)


def is_held() -> bool:
    return os.path.exists(os.path.join(FOLDER, "hold"))


def wrap_beat(beat: "ModuleType") -> None:
    """A scheduler with a tick of its own, such as RedBeat, stays a library whose jobs cannot be fired."""
    real_start, real_tick, jobs = beat.Service.start, beat.Scheduler.tick, Jobs()

    def start(self: object, *args: "Any", **named: "Any") -> object:
        log("library", 0, "celery-beat")
        return real_start(self, *args, **named)

    def tick(self: "Any", *args: "Any", **named: "Any") -> float:
        pause = LOOK_EVERY if self._heap and is_held() else real_tick(self, *args, **named)
        if not jobs.runs:
            log("fires", 0, "celery-beat")
        for _, _, entry in self._heap or ():
            every = getattr(entry.schedule, "run_every", None)
            seconds = every.total_seconds() if every else max(60, entry.is_due()[1])
            jobs.add(entry.name, seconds, lambda entry=entry: self.apply_entry(entry, producer=self.producer))
        end = time.monotonic() + (pause or 0)
        while (left := end - time.monotonic()) > 0:
            time.sleep(min(left, LOOK_EVERY))
            jobs.obey()
        return pause and 0.001

    beat.Service.start, beat.Scheduler.tick = start, tick


def wrap_apscheduler(base: "ModuleType") -> None:
    import threading
    from datetime import datetime

    real, jobs = base.BaseScheduler._real_add_job, Jobs()

    def obey() -> None:
        while threading.main_thread().is_alive():
            time.sleep(LOOK_EVERY)
            jobs.obey()

    def add_job(self: "Any", job: "Any", *args: "Any", **named: "Any") -> None:
        real(self, job, *args, **named)
        first = job.next_run_time
        second = first and job.trigger.get_next_fire_time(first, first)
        if second and second > first:
            if not jobs.runs:
                threading.Thread(target=obey, daemon=True).start()
            jobs.add(job.name, (second - first).total_seconds(), lambda: job.modify(next_run_time=datetime.now(first.tzinfo)))
            log("fires", 0, "apscheduler")

    base.BaseScheduler._real_add_job = add_job


WRAPPERS = {
    "apscheduler.schedulers.base": wrap_apscheduler,
    "asyncio": wrap_asyncio,
    "celery.beat": wrap_beat,
    "json": wrap_json,
    "threading": wrap_threading,
}


def log_library(name: str, frame: "FrameType | None") -> None:
    """Names a package that the project imports, since it may be a scheduler."""
    while frame and frame.f_code.co_filename.startswith("<frozen"):
        frame = frame.f_back
    if frame and "." not in name and is_own(frame.f_code.co_filename):
        log("library", 0, name)


class Finder:
    """Waits until the service imports a module. An import here would slow each start, and precede gevent's patches."""

    def find_spec(self, name, path=None, target=None):
        log_library(name, sys._getframe(1))
        if name not in WRAPPERS:
            return None
        from importlib.machinery import PathFinder, SourceFileLoader

        spec = PathFinder.find_spec(name, path)
        if spec is None or not isinstance(spec.loader, SourceFileLoader):
            return None
        execute = spec.loader.exec_module

        def exec_module(module):
            execute(module)
            WRAPPERS[name](module)

        spec.loader.exec_module = exec_module
        return spec


time.sleep = Sleep(time.sleep)
for loaded in set(WRAPPERS) & set(sys.modules):
    WRAPPERS[loaded](sys.modules[loaded])
sys.meta_path.insert(0, Finder())
report()
if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=report)

# The service may have a sitecustomize of its own.
me = sys.modules.pop(__name__)
sys.path[:] = [folder for folder in sys.path if os.path.abspath(folder) != HERE]
try:
    import sitecustomize  # noqa: F401
except ImportError as error:
    if error.name != __name__:
        raise
finally:
    sys.modules.setdefault(__name__, me)
