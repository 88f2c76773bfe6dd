package ui

import (
	"net/http"
	"net/url"
	"path"
	"time"
)

// ClockBar is the bar that shows the state of the simulated clock on every page of the demo.
type ClockBar struct {
	IsManual bool // time passes only when the visitor skips it
	IsPaused bool
	Speed    int
	Back     string   // the page to return to after changing the clock
	Assignee DemoRole // on a case's page, the button for signing in as the assignee; otherwise zero
}

// newClockBar returns the bar that shows the demo's simulated clock, or nil if the server is not running a demo.
func (req *Request) newClockBar() *ClockBar {
	bar := &ClockBar{Speed: req.DemoSpeed, Back: "/"}
	switch {
	case req.DemoProcedure != "":
		bar.IsManual = true
	case req.DemoClock != nil:
		bar.IsPaused = req.DemoClock.IsPaused()
	default:
		return nil
	}

	if req.R.Method == http.MethodGet {
		bar.Back = req.R.URL.RequestURI()
	}
	return bar
}

// PauseDemo pauses the demo's simulated clock if the form field "pause" is set, and otherwise resumes the clock. It
// then redirects to the page in the field "back".
func PauseDemo(req *Request) error {
	req.DemoClock.SetPaused(req.R.PostFormValue("pause") != "")
	return req.redirectBack()
}

var demoSkips = map[string]time.Duration{"hour": time.Hour, "day": 24 * time.Hour, "week": 7 * 24 * time.Hour}

// SkipDemoTime moves the demo's clock forward by the period in the form field "skip", and then on to the next office
// hours. For example, a day after Friday 15:00 is Monday's opening time. It then redirects like [PauseDemo].
func SkipDemoTime(req *Request) error {
	to := req.Cal.NextOpen(req.Now.Add(demoSkips[req.R.PostFormValue("skip")]))
	if err := req.Engine.Advance(req.Ctx(), to); err != nil {
		return err
	}
	if err := req.Engine.RunOnce(req.Ctx()); err != nil { // refresh the lists and reports
		return err
	}
	return req.redirectBack()
}

func (req *Request) redirectBack() error {
	back, err := url.Parse(req.R.PostFormValue("back"))
	if err != nil {
		return req.Redirect("/")
	}
	return req.Redirect(BuildURL(path.Join("/", back.Path), back.Query())) // drop the host, to avoid an open redirect
}

// DemoRole is a button in the demo that signs the visitor in as an officer, and then opens the URL in Next.
type DemoRole struct {
	District, Officer, Next string
	Title, Summary          string
}

// Opening returns a copy of the demo's sign-in button r with a new destination, title and summary. next is the URL to
// open after signing in.
func (r DemoRole) Opening(next, title, summary string) DemoRole {
	return DemoRole{District: r.District, Officer: r.Officer, Next: next, Title: title, Summary: summary}
}
