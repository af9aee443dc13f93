"""Idemstorm loads this file into each Python process of a test.

It does nothing until a finding is played again. Then it reports the stacks of all threads and asyncio tasks.
preloads.go has the protocol.
"""

import os
import sys
from time import sleep  # before gevent replaces it

HERE = os.path.dirname(os.path.abspath(__file__))
STANDARD_LIBRARY = os.path.dirname(os.__file__) + os.sep


def own_file(ending=""):
    return os.path.join(os.path.dirname(HERE), "processes", str(os.getpid()) + ending)


def call_of(name, frames):
    own = []
    for frame in frames:
        path = frame.f_code.co_filename
        if not path.startswith((STANDARD_LIBRARY, "<")) and "-packages" + os.sep not in path:
            own.append({"file": os.path.abspath(path), "line": frame.f_lineno})
    return {"id": "%d/%d" % (os.getpid(), name), "frames": own}


def thread_frames(frame):
    while frame:
        yield frame
        frame = frame.f_back


def task_frames(task):
    """A task that runs has no frames here, because its thread shows them."""
    frames = []
    coroutine = task.get_coro()
    while getattr(coroutine, "cr_frame", None) and not coroutine.cr_running:
        frames.insert(0, coroutine.cr_frame)
        coroutine = coroutine.cr_await
    return frames


def event_loops():
    import gc

    loop = getattr(sys.modules.get("asyncio"), "AbstractEventLoop", None)
    return [each for each in gc.get_objects() if issubclass(type(each), loop)] if loop else []


def calls(loops):
    found = [call_of(name, thread_frames(frame)) for name, frame in sys._current_frames().items()]
    for loop in loops:
        found += [call_of(id(task), task_frames(task)) for task in sys.modules["asyncio"].all_tasks(loop)]
    return found


def answer():
    try:
        import json

        loops = event_loops()
        answered = None
        while True:
            with open(own_file(".question"), encoding="utf-8") as file:
                question = file.read()
            if question != answered:
                answered = question
                with open(own_file(".answer"), "w", encoding="utf-8") as file:
                    json.dump({"question": question, "calls": calls(loops)}, file)
            sleep(0.002)
    except Exception:  # the test has removed its question
        pass


def wake(*_):
    try:
        start_new_thread(answer, ())
    except Exception:  # the test then shows no line
        pass


def register():
    try:
        open(own_file(), "wb").close()
    except Exception:
        pass


try:
    import _signal  # the module signal would slow each start
    from _thread import start_new_thread

    _signal.signal(_signal.SIGURG, wake)
    os.register_at_fork(after_in_child=register)
    register()
except Exception:
    pass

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
