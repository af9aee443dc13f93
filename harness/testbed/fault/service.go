package fault

import "context"

// service is the injector that stops one service and starts it again.
type service struct {
	stop, start func(context.Context) error
	stopped     int64
}

// Inject implements Injector.
func (s *service) Inject(ctx context.Context) error {
	if err := s.stop(ctx); err != nil {
		return err
	}
	s.stopped = 1
	return nil
}

// Heal implements Injector. It starts only what Inject has stopped.
func (s *service) Heal(ctx context.Context) error {
	if s.stopped == 0 {
		return nil
	}
	return s.start(ctx)
}

// Hits implements Injector: 1 if the service was stopped.
func (s *service) Hits() int64 { return s.stopped }
