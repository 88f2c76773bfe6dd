package procedure

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"encoding/json/jsontext"
	"fmt"
	"maps"
	"reflect"
	"slices"

	"github.com/motcua/motcua/engine/domain/sla"
	"github.com/motcua/motcua/engine/i18n"
)

// Prefixes for the input of a procedure's two hashes, so that a rules hash can never equal a texts hash.
const (
	rulesHashDomain = "motcua-procedure-1\n"
	textsHashDomain = "motcua-wording-1\n"
)

func (m *Machine) computeHashes() {
	m.RulesHash = RulesHashOf(m.Canonical())
	m.TextsHash = TextsHashOf(m.Texts())
}

// RulesHashOf computes [Machine.RulesHash] from the JSON that [Machine.Canonical] returns.
func RulesHashOf(canonical []byte) string { return digest(rulesHashDomain, canonical) }

// TextsHashOf computes [Machine.TextsHash] from the JSON that [Machine.Texts] returns.
func TextsHashOf(texts []byte) string { return digest(textsHashDomain, texts) }

func digest(domain string, form []byte) string {
	sum := sha256.Sum256(append([]byte(domain), form...))
	return hex.EncodeToString(sum[:])
}

// Canonical returns the procedure's rules as canonical JSON, without titles and other display texts.
// [Machine.RulesHash] is computed from these bytes, so the format must not change. The package comment gives its
// grammar.
func (m *Machine) Canonical() []byte {
	form := compact(object{
		"language":  m.Language,
		"procedure": m.Name,
		"version":   m.Version,
		"classes":   mapSlice(m.Classes, func(c Named) string { return c.Name }),
		"roles":     mapSlice(m.Roles, func(r Named) string { return r.Name }),
		"documents": mapSlice(m.Documents, func(d Document) string { return d.Name }),
		"files":     compact(objectOf(m.Documents, func(d Document) (string, any) { return d.Name, d.form() })),
		"data":      objectOf(m.Fields, func(f Field) (string, any) { return f.Name, f.form() }),
		"clocks":    objectOf(m.Timers, func(k *Timer) (string, any) { return k.Name, k.form() }),
		"open":      m.Open.form(),
		"states":    objectOf(m.States, func(s *State) (string, any) { return s.Name, s.form() }),
	})

	form.set("confidential", m.Confidential)
	form.set("internal", m.internal)
	// The policy's message is display text, so it goes into Texts instead.
	if m.LoopPolicy != nil {
		form["loop_policy"] = object{"at_most": m.LoopPolicy.AtMost}
	}
	return canonicalJSON(form)
}

// form returns the field's part of [Machine.Canonical], the JSON from which a procedure's rules hash is computed.
func (f Field) form() object {
	return compact(object{
		"type":     f.Type,
		"values":   sortedSet(f.Values),
		"personal": f.Personal,
		"search":   f.Search,
		"by":       f.By,
		"min":      boundForm(f.Min),
		"max":      boundForm(f.Max),
		"pattern":  f.Pattern,
		"computed": f.Computed,
		"optional": f.Optional,
		"of":       objectOf(f.Columns, func(c Field) (string, any) { return c.Name, c.form() }),
	})
}

// boundForm normalises a field's Min or Max for hashing. It removes trailing zeros from the fraction, so that 0.5 and
// 0.50 give the same hash.
func boundForm(bound string) string {
	if shortest, isDecimal := ParseDecimal(bound); isDecimal {
		return shortest
	}
	return bound // empty, the bound of a date, or a whole number that is too long for a Decimal
}

// form returns the document's part of [Machine.Canonical], the JSON from which a procedure's rules hash is computed.
// That part holds the allowed file types and the maximum size.
//
// A value is omitted if it equals the default, which is what a nil *Document reports. Writing a default in the
// procedure file therefore does not change the hash.
func (d Document) form() object {
	var undeclared *Document

	form := object{}
	if !slices.Equal(d.FileTypes(), undeclared.FileTypes()) {
		form["accept"] = sortedSet(d.Accept)
	}
	if d.MaxFileSize() != undeclared.MaxFileSize() {
		form["max_size"] = d.MaxSize
	}
	return form
}

// form returns the timer's part of [Machine.Canonical], the JSON from which a procedure's rules hash is computed.
func (k *Timer) form() object {
	form := compact(object{
		"within":    mapSlice(k.Within.Limits, GuardedLimit.form),
		"starts":    sortedSet(slices.Concat(k.Starts, k.StartTransitions)),
		"restarts":  k.Restarts,
		"stops":     k.Stops,
		"paused_in": k.PausedIn,
		"warn_at":   mapSlice(k.WarnAt, warningForm),
	})

	// A timer is a deadline by default, so only false is written.
	if k.IsPeriod {
		form["deadline"] = false
	}
	return form
}

// form returns the state's part of [Machine.Canonical], the JSON from which a procedure's rules hash is computed.
func (s *State) form() object {
	// The title of the office that the case waits for is hashed with the rules, although it is display text. Stored
	// statistics identify the office by its title, so the title must not change within a version.
	agency := compact(object{"vi": s.Agency.VI, "en": s.Agency.EN})

	// If another office does this state's work, the compiler generates a child case for that office. Leave it out of
	// "opens". It is represented below by two keys:
	//
	//   - "follows" is the version of the generator.
	//   - "onward" is the transition that this case takes when the office finishes.
	written := slices.DeleteFunc(slices.Clone(s.Opens), func(c Child) bool { return c.IsSteps() })

	form := compact(object{
		"agency":  agency,
		"at":      s.At,
		"steps":   mapSlice(s.Steps, OfficeStep.form),
		"outcome": s.Outcome,
		"owner":   s.Owner,
		// The list is empty if the state has no time limit.
		"within":     mapSlice(s.Within.Limits, GuardedLimit.form),
		"waits_for":  s.WaitsFor,
		"task":       s.Task,
		"attempts":   s.Attempts,
		"forward_to": s.ForwardTo,
		"warn_at":    mapSlice(s.WarnAt, warningForm),
		"opens":      objectOf(written, func(c Child) (string, any) { return c.Name, c.form() }),
		"moves":      objectOf(s.Transitions, func(m *Transition) (string, any) { return m.Event, m.form() }),
	})

	if s.RetryAfter.N != 0 {
		form["retry_after"] = lengthForm(sla.Limit{Limit: s.RetryAfter})
	}
	if request := s.Request(); request != nil {
		form["follows"] = stepsTemplate
		form["onward"] = request.Answers[0]
	}
	return form
}

func (s OfficeStep) form() object {
	return compact(object{
		"name":    s.Name,
		"owner":   s.Owner,
		"within":  mapSlice(s.Within.Limits, GuardedLimit.form),
		"needs":   mapSlice(s.Needs, Need.form),
		"decides": s.Decides,
	})
}

// form returns the child case's part of [Machine.Canonical], the JSON from which a procedure's rules hash is computed.
func (c Child) form() object {
	member := func(p Pair) (string, any) { return p.To, p.From }
	form := compact(object{
		"procedure": c.Procedure,
		"at":        c.At,
		"silence":   c.Silence,
		"warn_at":   mapSlice(c.WarnAt, warningForm),
		"when":      c.When.source(),
		"with":      objectOf(c.With, member),
		"returns":   objectOf(c.Returns, member),
		"for_each":  c.ForEach,
		"at_column": c.AtColumn,
	})

	// A child case that asks for an opinion has a generated procedure, with no file of its own. So include the
	// generator's version and the time limit here. Other child cases have their limits in their own procedures.
	if c.IsOpinion() {
		form["follows"] = opinionTemplate
		limits := mapSlice(c.Within.Limits, GuardedLimit.form)
		form["within"] = limits
		if len(limits) == 1 { // the grammar in the package comment writes a single limit without a list
			form["within"] = limits[0]
		}
	}
	return form
}

// form returns the transition's part of [Machine.Canonical], the JSON from which a procedure's rules hash is computed.
// It omits keys that have their default value.
func (m *Transition) form() object {
	form := compact(object{
		"not_by":  m.NotBy,
		"when":    m.When.source(),
		"needs":   mapSlice(m.Needs, Need.form),
		"at_most": m.AtMost,
		"issues":  m.Issues,
		"extends": objectOf(m.Extends, func(e Extension) (string, any) { return e.Timer, limitForm(e.Limit) }),
	})

	if !slices.Equal(m.By, []string{ByAssignee}) {
		form.set("by", m.By)
	}
	if m.After != nil {
		form["after"] = m.After.form()
	}
	// Unlike the other flags, take_back is true by default, so only false is written.
	if m.NoTakeBack {
		form["take_back"] = false
	}
	if m.Suspends != nil {
		form["suspends"] = m.Suspends.form()
	}

	// A transition that simply stays in its state has a single, empty branch. That is the default, so omit it.
	branches := mapSlice(m.Branches, Branch.form)
	isPlainStay := len(branches) == 1 && len(branches[0]) == 0
	if !isPlainStay {
		form["branches"] = branches
	}
	return form
}

func (b Branch) form() object {
	return compact(object{
		"when":       b.When.source(),
		"to":         b.To,
		"refuse":     !b.Refuse.IsZero(),
		"needs":      mapSlice(b.Needs, Need.form),
		"issues":     b.Issues,
		"sends_back": b.SendsBack,
	})
}

func (s *Suspension) form() any {
	if s.Reason.IsZero() {
		return limitForm(s.Limit)
	}
	return true
}

func (t *Trigger) form() any {
	switch t.Kind {
	case TriggerExpiry:
		return "expiry"
	case TriggerExpiryOf:
		return object{"expiry_of": t.Timer}
	case TriggerAllChildren:
		return "all_children"
	case TriggerAnyChild:
		return "any_child"
	case TriggerSupplied:
		return "supplied"
	case TriggerEvery:
		return object{"every": limitForm(t.Limit)}
	case TriggerFailure:
		return "failure"
	default:
		return limitForm(t.Limit)
	}
}

// limitForm returns a time limit's part of [Machine.Canonical], the JSON from which a procedure's rules hash is
// computed.
func limitForm(l sla.Limit) object {
	form := lengthForm(l)
	form.set("roll_forward", l.Ending.RollsForward)
	if l.Ending.AtMidnight {
		form["due_at"] = "midnight"
	}
	return form
}

// lengthForm returns a time limit as a JSON object, for computing a procedure's rules hash. It describes only how long
// the limit is. limitForm adds the rules for when exactly the limit expires (l.Ending).
func lengthForm(l sla.Limit) object {
	if l.Until != "" {
		form := object{"until": l.Until}
		if l.Lead.N != 0 {
			form["before"] = object{"n": l.Lead.N, "unit": l.Lead.Unit.String()}
		}
		return form
	}
	if l.IsRest {
		return object{"rest": true}
	}

	form := object{"n": l.N, "unit": l.Unit.String()}
	form.set("of", l.Of)
	form.set("from", l.Since)
	form.set("not_counting", l.NotCounting.Items())
	if l.CutOff != 0 {
		minutes := max(l.CutOff, 0) // calendar.CutOffMidnight is negative
		form["cut"] = fmt.Sprintf("%02d:%02d", minutes/60, minutes%60)
	}
	return form
}

func (l GuardedLimit) form() object {
	o := limitForm(l.Limit)
	o.set("when", l.When.source())
	return o
}

func warningForm(w sla.Warning) object {
	limit := sla.Limit{Limit: w.Limit}
	form := compact(object{"repeats": w.Repeats})
	switch {
	case w.Percent != 0:
		form["percent"] = w.Percent
	case w.After:
		form["after"] = limitForm(limit)
	default:
		form["before"] = limitForm(limit)
	}
	return form
}

func (n Need) form() string {
	if n.Optional {
		return n.Name + "?"
	}
	return n.Name
}

// Texts returns the procedure's display texts as a canonical JSON object, keyed by paths such as "roles.desk" or
// "states.sign.duty". [Machine.TextsHash] is computed from these bytes. The package comment lists the paths.
func (m *Machine) Texts() []byte {
	texts := object{}
	texts.set("code", m.Code)
	texts.set("level", m.Level)
	texts.setText("title", m.Title)
	m.Legal.addTexts(texts)
	texts.setText("fee", m.Fee)
	texts.setText("sector", m.Sector)

	for _, class := range m.Classes {
		texts.setText("classes."+class.Name, class.Title)
	}
	for _, role := range m.Roles {
		texts.setText("roles."+role.Name, role.Title)
	}

	for _, doc := range m.Documents {
		texts.setText("documents."+doc.Name, doc.Title)
		texts.setText("documents."+doc.Name+".help", doc.Help)
		// result_of does not affect how a case runs, so it is hashed with the texts and not with the rules.
		texts.setItems("documents."+doc.Name+".result_of", doc.ResultOf)
	}
	for _, field := range WithColumns(m.Fields) {
		texts.setText("data."+field.Name, field.Title)
		texts.setText("data."+field.Name+".help", field.Help)
		for _, value := range field.Values {
			texts.setText("data."+field.Name+".values."+value, field.Titles[value])
		}
	}

	for _, timer := range m.Timers {
		texts.setText("clocks."+timer.Name, timer.Title)
		texts.setItems("clocks."+timer.Name+".basis", timer.Basis)
	}
	for _, event := range m.Events {
		texts.setText("events."+event.Name, event.Title)
	}

	texts.setText("open", m.Open.Title) // m.Events does not include the event that opens a case
	m.Open.addTexts(texts, "open")
	if m.LoopPolicy != nil {
		texts.setText("loop_policy.refuse", m.LoopPolicy.Refuse)
	}
	for _, state := range m.States {
		state.addTexts(texts)
	}
	return canonicalJSON(texts)
}

// addTexts adds the procedure's legal basis to texts, the JSON object that [Machine.Texts] is building.
func (l Legal) addTexts(texts object) {
	texts.set("legal.decision", l.Decision)
	texts.setItems("legal.basis", l.Basis)
	texts.set("legal.source", l.Source)

	if l.From != 0 {
		texts.set("legal.from", l.From.String())
	}
	if l.To != 0 {
		texts.set("legal.to", l.To.String())
	}

	texts.setItems("legal.unverified", l.Unverified)
	for _, rule := range l.Differs {
		texts.setText("legal.differs."+rule.Name, rule.Title)
	}
}

// addTexts collects the display texts of the state and of its transitions. It stores them in the given JSON object,
// which [Machine.Texts] is building.
func (s *State) addTexts(texts object) {
	path := "states." + s.Name
	if s.Title != s.Duty { // the duty is the default title
		texts.setText(path, s.Title)
	}
	texts.setText(path+".duty", s.Duty)
	texts.setText(path+".agency", s.Agency)
	texts.setText(path+".within", s.Within.Reason)
	texts.set(path+".national_status", int(s.NationalStatus))

	for _, step := range s.Steps {
		if step.Title != step.Duty {
			texts.setText(path+".steps."+step.Name, step.Title)
		}
		texts.setText(path+".steps."+step.Name+".duty", step.Duty)
	}
	for _, child := range s.Opens {
		if child.IsSteps() { // generated for the steps above, so it has no texts of its own
			continue
		}
		// A child case has no title, so its name serves as its display text. The key already contains the name, so the
		// value can be empty.
		texts[path+".opens."+child.Name] = ""
	}
	for _, transition := range s.Transitions {
		transition.addTexts(texts, path+".moves."+transition.Event)
	}
}

// addTexts adds the transition's suspension reason and refusal messages to texts, the JSON object that [Machine.Texts]
// is building. Each key starts with path. The caller adds the transition's title.
func (m *Transition) addTexts(texts object, path string) {
	if m.Suspends != nil {
		texts.setText(path+".suspends", m.Suspends.Reason)
	}
	for i, branch := range m.Branches {
		texts.setText(indexPath(path+".branches", i)+".refuse", branch.Refuse)
	}
}

// object is a JSON object under construction.
type object map[string]any

// objectOf builds a JSON object from list, calling member to get the key and value for each item.
func objectOf[T any](list []T, member func(T) (key string, value any)) object {
	o := object{}
	for _, x := range list {
		key, value := member(x)
		o[key] = value
	}
	return o
}

// compact deletes the members of o that are zero, false or empty, and returns o.
func compact(o object) object {
	maps.DeleteFunc(o, func(_ string, value any) bool { return isDefault(value) })
	return o
}

// set adds a member to o, unless value is zero, false or empty.
func (o object) set(key string, value any) {
	if !isDefault(value) {
		o[key] = value
	}
}

// setText stores both languages of a text in o, using the given path as the key. It does nothing if the text is empty.
func (o object) setText(path string, text i18n.Text) { o.set(path, text.String()) }

// setItems adds the items of list to o under numbered keys. For the path "legal.basis", the keys are "legal.basis.1",
// "legal.basis.2" and so on.
func (o object) setItems(path string, list []string) {
	for i, item := range list {
		o[indexPath(path, i)] = item
	}
}

// isDefault reports whether value is zero, false or empty.
func isDefault(value any) bool {
	v := reflect.ValueOf(value)
	if v.Kind() == reflect.Slice || v.Kind() == reflect.Map {
		return v.Len() == 0
	}
	return v.IsZero()
}

// canonicalJSON encodes o as canonical JSON (RFC 8785), so that equal objects give identical bytes. It panics if o
// cannot be encoded.
func canonicalJSON(o object) []byte {
	const failure = "procedure: the canonical form cannot be encoded as JSON: "
	encoded, err := json.Marshal(o)
	if err != nil {
		panic(failure + err.Error())
	}

	canonical := jsontext.Value(encoded)
	if err := canonical.Canonicalize(); err != nil {
		panic(failure + err.Error())
	}
	return canonical
}
