package storeaudit

import (
	"fmt"
	"iter"
	"runtime"
	"runtime/debug"

	"github.com/motcua/motcua/engine/internal/replay"
)

// maxTasks limits the number of audit tasks in progress, however many cores there are, in order to bound memory use.
const maxTasks = 16

// Run executes the tasks of an audit concurrently. Each task returns a finish function, which Run calls on the caller's
// goroutine, in task order. If a finish function fails, Run starts no more tasks, waits for the running tasks and
// returns the error.
//
// Up to two tasks run per core, and at most maxTasks in all, so that a core has work while one task waits for the
// database.
func (s *storeSource) Run(tasks iter.Seq[replay.Task]) error {
	var pending []chan func() error
	defer func() {
		for _, result := range pending {
			<-result
		}
	}()
	finishFirst := func() error {
		finish := <-pending[0]
		pending = pending[1:]
		return finish()
	}

	limit := min(2*runtime.GOMAXPROCS(0), maxTasks)
	for task := range tasks {
		result := make(chan func() error, 1)
		go func() { result <- runTask(task) }()
		pending = append(pending, result)
		if len(pending) < limit {
			continue
		}
		if err := finishFirst(); err != nil {
			return err
		}
	}

	for len(pending) > 0 {
		if err := finishFirst(); err != nil {
			return err
		}
	}
	return nil
}

// runTask runs task on a worker goroutine, and returns the task's finish function. If task panics, runTask instead
// returns a function that repeats the panic. The panic then happens on the goroutine that started the audit, where a
// server can recover from it.
func runTask(task replay.Task) (finish func() error) {
	defer func() {
		if cause := recover(); cause != nil {
			text := fmt.Sprintf("%v\n%s", cause, debug.Stack())
			finish = func() error { panic(text) }
		}
	}()
	return task()
}

func (s *storeSource) Progress(done, of int64) {
	if s.options.Progress != nil && of > 0 {
		s.options.Progress(done, of)
	}
}
