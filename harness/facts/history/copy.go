package history

import "iter"

// Copy records the events of another history, whose zero was later than that of w by the given nanoseconds. It returns the first error of the reading.
func (w *Writer) Copy(events iter.Seq2[Event, error], later int64) error {
	attempts := w.Recorder()
	for e, err := range events {
		if err != nil {
			return err
		}
		if a := e.Attempt; a != nil {
			moved := *a
			moved.IntendedNS, moved.SentNS, moved.DoneNS = a.IntendedNS+later, a.SentNS+later, a.DoneNS+later
			if a.LastByteNS != 0 {
				moved.LastByteNS += later
			}
			attempts.Attempt(&moved)
			continue
		}
		if e.Fault != nil {
			moved := *e.Fault
			moved.AtNS, e.Fault = moved.AtNS+later, &moved
		}
		if e.Note != nil {
			moved := *e.Note
			moved.AtNS, e.Note = moved.AtNS+later, &moved
		}
		if e.Held != nil {
			moved := *e.Held
			moved.FromNS, moved.UntilNS, e.Held = moved.FromNS+later, moved.UntilNS+later, &moved
		}
		w.event(e)
	}
	return nil
}
