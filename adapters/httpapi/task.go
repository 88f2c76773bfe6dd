package httpapi

import (
	"cmp"
	"errors"
	"time"

	"github.com/motcua/motcua/adapters/httpapi/internal/wire"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/view"
)

func (c *call) leaseTasks(
	in *struct {
		wire.TaskParam
		Body wire.LeaseRequest
	},
) (doc view.TaskLeases, err error) {
	return c.client.LeaseTasks(c.ctx(), in.Task, cmp.Or(in.Body.Limit, 1), time.Duration(in.Body.Seconds)*time.Second)
}

func (c *call) extendLease(
	in *struct {
		wire.LeaseParam
		Body wire.LeaseTime
	},
) (doc view.Lease, err error) {
	return c.client.ExtendLease(c.ctx(), in.Task, in.Lease, time.Duration(in.Body.Seconds)*time.Second)
}

func (c *call) failTask(
	in *struct {
		wire.LeaseParam
		Body wire.FailureReport
	},
) (doc view.TaskFailure, err error) {
	cause := errors.New(in.Body.Error)
	switch {
	case in.Body.Kind == "unreachable":
		cause = &errs.UnreachableError{Err: cause, RetryAfter: time.Duration(in.Body.RetryAfter) * time.Second}
	case in.Body.RetryAfter != 0:
		return doc, c.invalid("body.retry_after", "can be used only with the kind %s", "unreachable")
	case in.Body.Kind == "rejected":
		cause = &errs.RejectedError{Err: cause}
	}
	return c.client.FailTask(c.ctx(), in.Task, in.Lease, cause)
}
