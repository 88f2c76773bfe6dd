package casefile

import "time"

// Origin is what an application keeps in all its cases. It describes the first, and has no personal value.
type Origin struct {
	CaseRef
	// Number, Key and Service are those of the first case.
	Number, Key, Service string
	// Received is the time of receipt that the applicant was given.
	Received time.Time
	// WasLate reports that a case of the application was transferred after it had missed a due date.
	WasLate bool
	// WasFirstPromised reports that one was transferred with a first promise, too late to pass that on.
	WasFirstPromised bool
}

// Application returns the origin of the case's application. number is the case's own, which its journal lacks.
func (c *Case) Application(number string) Origin {
	origin := c.Origin
	if origin.Case == "" {
		origin = Origin{
			CaseRef:  CaseRef{Case: c.ID, District: c.District},
			Number:   number,
			Key:      c.Key,
			Service:  c.fold.service,
			Received: c.CountsFrom().UTC(),
		}
	}
	origin.WasLate = origin.WasLate || c.wasTransferredLate()
	origin.WasFirstPromised = origin.WasFirstPromised || c.brokeFirstPromiseByTransfer()
	return origin
}
