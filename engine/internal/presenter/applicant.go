package presenter

import (
	"maps"
	"slices"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/internal/history"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/view"
)

// An applicant sees how their case stands, what they handed in and what was issued to them. They see no
// officer, no finding, and nothing that the office wrote or filed for its own use.

// WithoutOfficers returns a summary that names no officer.
func WithoutOfficers(doc view.Case) view.Case {
	doc.Prompts = nil
	doc.Doubt = ""
	doc.Holder = withoutOfficer(doc.Holder)
	doc.TaskID = "" // it would confirm a guess at the values that officers entered
	return doc
}

// withoutOfficer returns a copy of a holder that names no officer. It returns nil for nil.
func withoutOfficer(h *view.Holder) *view.Holder {
	if h == nil {
		return nil
	}

	return &view.Holder{
		Unit:      h.Unit,
		UnitTitle: h.UnitTitle,
		Role:      h.Role,
		RoleTitle: h.RoleTitle,
		Office:    h.Office,
		Vacant:    h.Vacant,
		IsUnnamed: true,
	}
}

// ApplicantDetail is Detail for the applicant. The journal has only the entries that they made.
func (c *Case) ApplicantDetail() view.CaseDetail {
	doc := emptyDetail(WithoutOfficers(c.Summary()))
	doc.RulesHash = c.File.RulesHash
	doc.IsReadable = c.IsReadable
	doc.Calendar = c.Calendar()
	doc.Progress = new(c.Progress())
	doc.Stages = doc.Progress.Stages

	doc.Values = c.Values()
	maps.DeleteFunc(doc.Values, func(name, _ string) bool { return !c.isApplicantsValue(name) })
	doc.Fields = c.fields(doc.Values)

	for i := range c.Entries {
		if e := &c.Entries[i]; e.Actor == casefile.Applicant {
			doc.Journal = append(doc.Journal, c.ApplicantEntry(e))
		}
	}
	return doc
}

// ApplicantEntry is Entry for the applicant who made it.
func (c *Case) ApplicantEntry(e *casefile.Entry) view.Entry {
	doc := c.Entry(new(EntryWithoutOfficers(*e)))
	doc.Holder = withoutOfficer(doc.Holder)
	return doc
}

// EntryWithoutOfficers returns an applicant's entry without the officers who held the case before it and hold it
// after it.
func EntryWithoutOfficers(e casefile.Entry) casefile.Entry {
	e.Holder.Officer = ""
	e.Holder.Returned = false
	e.Holder.AutoAssigned = false
	e.HeldBy = ""
	e.TakenFrom = ""
	e.Readers = nil
	return history.WithoutOfficerAtFault(e)
}

// isFromApplicant reports whether what an entry brought came from the applicant, if only over a desk.
func isFromApplicant(e *casefile.Entry) bool {
	return e.Actor == casefile.Applicant || e.For == casefile.Applicant
}

// isApplicantsValue reports whether the current value of a field is one that the applicant gave.
func (c *Case) isApplicantsValue(name string) bool {
	i := slices.IndexFunc(c.File.Data, func(d casefile.Datum) bool { return d.Name == name })
	return i >= 0 && slices.ContainsFunc(c.Entries, func(e casefile.Entry) bool {
		return isFromApplicant(&e) && slices.Contains(e.Data, c.File.Data[i])
	})
}

// ApplicantsDocuments returns the documents that the applicant may read: each as they handed it in, if that is still
// its current attachment, or else as it was issued to them. It needs the journal.
func (c *Case) ApplicantsDocuments() []casefile.Document {
	var readable []casefile.Document
	for _, current := range c.File.Documents {
		isHandedIn := slices.ContainsFunc(c.Entries, func(e casefile.Entry) bool {
			return isFromApplicant(&e) && slices.Contains(e.Documents, current)
		})

		if isHandedIn {
			readable = append(readable, current)
		} else if issued := c.issued(current.Name); issued != nil {
			readable = append(readable, *issued)
		}
	}
	return readable
}

// issued returns the attachment of a document that was issued last, or nil. A move issues the documents that it names,
// and those that it brings together with the result or a refusal. A correction of an issued attachment is issued too,
// but not an attachment that a later move files under its name. A reissue withdraws all that was issued before it.
func (c *Case) issued(name string) *casefile.Document {
	find := func(list []casefile.Document) *casefile.Document {
		if i := slices.IndexFunc(list, func(d casefile.Document) bool { return d.Name == name }); i >= 0 {
			return &list[i]
		}
		return nil
	}

	lastReissue := c.History.LastReissue()
	var issued *casefile.Document
	isCurrent := false // whether a document was issued, and no later work has filed another attachment under its name
	for _, e := range casefile.WithoutTakenBack(c.Entries) {
		if e.Seq < lastReissue {
			continue
		}
		if named := find(e.IssuedFiles); named != nil {
			issued = named
			isCurrent = true
			continue
		}

		brought := find(e.Documents)
		if brought == nil {
			continue
		}

		correctsIssued := e.Kind == casefile.Corrected && isCurrent
		issuesDecision := slices.Contains(e.Issued, procedure.Result) || slices.Contains(e.Issued, procedure.Refusal)
		switch {
		case correctsIssued || issuesDecision:
			issued = brought
			isCurrent = true
		case !e.Kind.IsCorrection() && e.Kind != casefile.Erased:
			// Later work has filed another attachment under this name, so a correction of that one is not issued.
			// Erasures and the entries of corrections are exempt, because they are no work on the case: a request for
			// a correction lists the attachment that it only proposes, and an erasure lists what it erased.
			isCurrent = false
		}
	}
	return issued
}

// ApplicantOptions keeps the options that are meant for the applicant. Where By lists the applicant, it drops the other
// actors.
func ApplicantOptions(options []casefile.Option) []casefile.Option {
	options = slices.DeleteFunc(options, func(o casefile.Option) bool {
		isForApplicant := o.Refusal == nil || o.Event == casefile.EventOpen || slices.Contains(o.By, procedure.ByApplicant)
		return !isForApplicant
	})

	for i := range options {
		if slices.Contains(options[i].By, procedure.ByApplicant) {
			options[i].By = []string{procedure.ByApplicant}
		}
	}
	return options
}
