package audit

import (
	"fmt"
	"iter"
	"runtime"
	"runtime/debug"

	"github.com/motcua/motcua/engine/internal/replay"
)

// maxTasks is how many tasks may be unfinished at a time, however many cores there are. It bounds the memory.
const maxTasks = 16

// Run keeps up to two tasks under way for each core, and at most maxTasks, so that a core has work while the other task
// waits for the store. It returns the first error, in the order of the tasks, and only when no task is running.
func (s *storeSource) Run(tasks iter.Seq[replay.Task]) error {
	// Each task sends the function that finishes it. Those are called here, in the order of the tasks.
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

// runTask runs a task. It leaves a panic to the goroutine of the audit, whose caller may be a server that recovers
// from it.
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
	if s.progress != nil && of > 0 {
		s.progress(done, of)
	}
}
