package ui

// AbsencePath is the page on which a head or an administrator records leave.
const AbsencePath = "/admin/absence"

// leaveNotes returns a sentence for each current or future leave in which the user is absent or is the substitute. It
// tells those officers whom no notification reaches.
func (req *Request) leaveNotes() (notes []string) {
	zone := req.Cal.Zone()
	for _, leave := range req.Home.Leave {
		from, to := zone.FormatDate(leave.From), zone.FormatDate(leave.To)
		switch user := req.User.Officer; {
		case leave.To < req.Cal.DateOf(req.Now):
		case leave.Substitute == user:
			notes = append(notes, req.Tr("You stand in for %s from %s to %s.", req.Home.OfficerName(leave.Officer), from, to))
		case leave.Officer == user && leave.Substitute == "":
			notes = append(notes, req.Tr("You are recorded as away from %s to %s.", from, to))
		case leave.Officer == user:
			notes = append(notes, req.Tr("You are recorded as away from %s to %s. In that time %s may act and sign for you.",
				from, to, req.Home.OfficerName(leave.Substitute)))
		}
	}
	return notes
}
