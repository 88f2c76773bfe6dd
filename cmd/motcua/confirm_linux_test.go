package main

import (
	"fmt"
	"io"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/motcua/motcua/cmd/internal/cli"
)

// openTerminal returns both ends of a new pseudo-terminal. The test reads and types at user, and the program runs on
// terminal.
func openTerminal(t *testing.T) (user, terminal *os.File) {
	fd, err := unix.Open("/dev/ptmx", unix.O_RDWR|unix.O_NOCTTY|unix.O_NONBLOCK|unix.O_CLOEXEC, 0)
	if err != nil {
		t.Skip("this machine has no pseudo-terminals:", err)
	}
	user = os.NewFile(uintptr(fd), "/dev/ptmx")
	t.Cleanup(func() { user.Close() })
	must(t, user.SetReadDeadline(time.Now().Add(5*time.Minute)))

	must(t, unix.IoctlSetPointerInt(fd, unix.TIOCSPTLCK, 0))
	number, err := unix.IoctlGetInt(fd, unix.TIOCGPTN)
	must(t, err)
	terminal, err = os.OpenFile(fmt.Sprint("/dev/pts/", number), os.O_RDWR|unix.O_NOCTTY, 0)
	must(t, err)
	return user, terminal
}

// runOnTerminal runs command on a pseudo-terminal, and types what answer returns if the command asks a question. It
// returns the exit status and everything that the terminal showed. As in a shell, a command that ends with
// "</dev/null" has only its output on the terminal.
func runOnTerminal(t *testing.T, command string, answer func() string) (status int, screen string) {
	user, terminal := openTerminal(t)
	stdin := terminal
	command, isRedirected := strings.CutSuffix(command, "</dev/null")
	if isRedirected {
		null, err := os.Open(os.DevNull)
		must(t, err)
		defer null.Close()
		stdin = null
	}

	exit := make(chan int, 1)
	go func() {
		defer terminal.Close()
		args := strings.Fields(command + " --lang en")
		exit <- program.Run(args, stdin, terminal, terminal, vietnameseLocale, shiftedNow)
	}()

	for buffer := make([]byte, 4096); ; {
		n, err := user.Read(buffer)
		screen += string(buffer[:n])
		if os.IsTimeout(err) {
			t.Fatalf("the command has neither asked nor ended:\n%s", screen)
		}
		if err != nil { // the program has closed the terminal
			return <-exit, screen
		}
		if strings.HasSuffix(screen, "[y/N] ") {
			_, err := io.WriteString(user, answer())
			must(t, err)
		}
	}
}

func TestChangeToSeveralWardsIsRecordedOnTerminalOnlyIfConfirmed(t *testing.T) {
	const repeal = "catalogue repeal certified-copy --on 2027-07-01"
	const endOfInput = "\x04"
	for name, test := range map[string]struct {
		flags, meanwhile, answer string
		wantScreen               string
		wantAsked, wantRecorded  bool
	}{
		"yes":                   {answer: "y\n", wantScreen: "The change was recorded.", wantAsked: true, wantRecorded: true},
		"yes in Vietnamese":     {answer: "Có\n", wantAsked: true, wantRecorded: true},
		"no":                    {answer: "n\n", wantScreen: "nothing was recorded", wantAsked: true},
		"no by default":         {answer: "\n", wantAsked: true},
		"end of input":          {answer: endOfInput, wantScreen: "nothing was recorded", wantAsked: true},
		"--yes":                 {flags: "--yes", wantRecorded: true},
		"no input":              {flags: "</dev/null", wantRecorded: true},
		"a case is opened":      {meanwhile: "case open certified-copy --district an-hoa --as diep --set requester=Mai --set copies=1 --on-paper original --on-paper copy", answer: "y\n", wantAsked: true, wantRecorded: true},
		"the effect is changed": {meanwhile: "catalogue adopt next.yaml --on 2027-04-01", answer: "y\n", wantScreen: "the effect has changed", wantAsked: true},
	} {
		t.Run(name, func(t *testing.T) {
			setUpProvinceFromHelp(t)
			next := regexp.MustCompile(`(?m)^version: .*`).ReplaceAllString(runOK(t, "procedure show certified-copy --expanded"), "version: 99")
			must(t, os.WriteFile("next.yaml", []byte(next), 0o600))

			isAsked := false
			status, screen := runOnTerminal(t, repeal+" "+test.flags, func() string {
				isAsked = true
				if test.meanwhile != "" {
					runOK(t, test.meanwhile)
				}
				return test.answer
			})

			isRecorded := strings.Contains(runOK(t, "catalogue list"), "from 01/07/2027")
			if isAsked != test.wantAsked || isRecorded != test.wantRecorded || isRecorded != (status == 0) {
				t.Errorf("asked %t, recorded %t, exit %d:\n%s", isAsked, isRecorded, status, screen)
			}
			if strings.Count(screen, "no new case is accepted") != 1 || !strings.Contains(screen, test.wantScreen) {
				t.Errorf("want the forecast once, and %q:\n%s", test.wantScreen, screen)
			}
		})
	}
}

func TestTerminalAsksBeforeMergerButNotBeforeChangeToOneWard(t *testing.T) {
	setUpProvinceFromHelp(t)
	decline := func() string { return "n\n" }
	if status, screen := runOnTerminal(t, "district close an-hoa --on 2027-03-02 --reason Storm", decline); status != 0 {
		t.Errorf("closing one ward: exit %d:\n%s", status, screen)
	}

	merger := runOK(t, "district export an-hoa") + "continues: [binh-an]\n"
	must(t, os.WriteFile("an-hoa.yaml", []byte(merger), 0o600))

	status, screen := runOnTerminal(t, "district load an-hoa.yaml", decline)
	isWarned := strings.Contains(screen, "successor of the district Xã Bình An") && strings.Contains(screen, "cannot be undone")
	if status != cli.StatusRejected || !isWarned {
		t.Errorf("exit %d:\n%s", status, screen)
	}
	if out := runOK(t, "district history binh-an"); strings.Contains(out, "Xã An Hòa") {
		t.Errorf("the wards were merged:\n%s", out)
	}
}
