package chaos

import (
	"context"
	"syscall"
	"time"

	"github.com/motcua/motcua/adapters/postgres/pgtest"
)

// deck lists the faults to inject. All are used once, in an order shuffled by the seed,
// before any is repeated.
var deck = []string{
	"kill", "kill", "stop short", "stop long", "doze short", "doze long",
	"wrong clock", "wrong clock", "wrong machine", "crash",
	"cut one", "cut one", "cut silently", "cut all", "cut mid-commit", "cut mid-commit", "cut mid-commit", "cut mid-commit",
	"rob", "rob", "rob",
}

// injectFaults injects faults until the time is up and the whole deck was played, or a guarantee is broken.
func (s *storm) injectFaults(ctx context.Context) error {
	var cards []string
	end := time.Now().Add(s.lasts)
	said := time.Now()
	for played := 0; (played < len(s.deck) || time.Now().Before(end)) && ctx.Err() == nil && len(s.ledger.broken()) == 0; played++ {
		if time.Since(said) > 15*time.Second {
			said = time.Now()
			s.logf("seed %d: %d acknowledged, %d refused, %d written under leases; %v to go", s.seed,
				s.ledger.count(reportDone), s.ledger.count(reportRefused), s.ledger.count(reportFence), max(0, time.Until(end)).Round(time.Second))
		}
		if len(cards) == 0 {
			cards = append(cards, s.deck...)
			s.r.Shuffle(len(cards), func(i, j int) { cards[i], cards[j] = cards[j], cards[i] })
		}
		pause(ctx, time.Duration(200+s.r.IntN(900))*time.Millisecond)
		if err := s.inject(ctx, cards[0], s.nodes[s.r.IntN(s.victims)]); err != nil {
			return err
		}
		if !s.ignoresComplaints {
			if err := s.checkServerLog(); err != nil {
				return err
			}
		}
		s.done[cards[0]]++
		cards = cards[1:]
	}
	return nil
}

// inject injects one fault, into a node if it concerns one.
func (s *storm) inject(ctx context.Context, card string, p *process) error {
	cuts := []pgtest.Cut{pgtest.CutEOF, pgtest.CutReset}
	how := cuts[s.r.IntN(len(cuts))]
	switch card {
	case "kill":
		wait := time.Duration(s.r.IntN(2000)) * time.Millisecond
		return s.killAndRestart(p, wait)
	case "stop short", "stop long":
		p.signal(syscall.SIGSTOP)
		s.after(s.pauseLength(card == "stop long"), p.wake)
	case "stop longest":
		p.signal(syscall.SIGSTOP)
		s.after(s.longest, p.wake)
	case "doze short", "doze long":
		p.mu.Lock()
		p.nap = s.pauseLength(card == "doze long")
		p.mu.Unlock()
		p.tell(instruction{Doze: true})
	case "wrong clock":
		p.setClocks(s.clockError(), 0)
		s.after(s.faultLength(), func() { p.setClocks(0, 0) })
	case "fast clock":
		p.setClocks(s.clockError().Abs(), 0)
		s.after(s.faultLength(), func() { p.setClocks(0, 0) })
	case "wrong machine":
		p.setClocks(0, s.clockError())
		s.after(s.faultLength(), func() { p.setClocks(0, 0) })
	case "crash":
		return s.crash(time.Duration(s.r.IntN(1500)) * time.Millisecond)
	case "cut one":
		p.proxy.CutOne(how, s.r.IntN)
	case "cut silently":
		p.proxy.CutOne(pgtest.CutBlackHole, s.r.IntN)
	case "cut all":
		p.proxy.CutAll(how)
	case "cut mid-commit":
		how = []pgtest.Cut{pgtest.CutEOF, pgtest.CutReset, pgtest.CutBeforeSend}[s.r.IntN(3)]
		p.proxy.CutOn([]string{"motcua.commit(", "motcua.batch("}[s.r.IntN(2)], how, time.Duration(s.r.IntN(20))*time.Millisecond)
	case "rob":
		return s.stealLeases(ctx, s.faultLength())
	}
	return nil
}

// after calls do in a new goroutine after the delay d. The call is counted in s.later, so that the storm can wait for
// it.
func (s *storm) after(d time.Duration, do func()) {
	s.later.Go(func() {
		time.Sleep(d)
		do()
	})
}

// pauseLength returns how long to pause a node: much shorter, or longer, than its leases.
func (s *storm) pauseLength(long bool) time.Duration {
	if !long {
		return s.lease/10 + time.Duration(s.r.Int64N(int64(s.lease/2)))
	}
	return s.lease + time.Second + time.Duration(s.r.Int64N(int64(s.longest-s.lease-time.Second)))
}

// faultLength returns how long a temporary fault lasts.
func (s *storm) faultLength() time.Duration {
	return time.Second + time.Duration(s.r.IntN(2000))*time.Millisecond
}

// clockError returns a clock error of minutes or hours, fast or slow.
func (s *storm) clockError() time.Duration {
	d := time.Duration(1+s.r.IntN(50)) * time.Minute
	if s.r.IntN(2) == 0 {
		d *= 10
	}
	if s.r.IntN(2) == 0 {
		d = -d
	}
	return d
}

// killAndRestart kills a node, hands its unanswered commands to another, and restarts it.
func (s *storm) killAndRestart(p *process, wait time.Duration) error {
	if !p.kill() {
		s.ledger.fault("node %s survives a kill", p.name)
	}
	heir := s.nodes[s.r.IntN(nodes)]
	for _, o := range s.ledger.takeUnanswered(p.name) {
		heir.tell(instruction{Put: o})
	}
	time.Sleep(wait)
	return s.startNode(p)
}

// recoverAndStop removes all faults and checks that the nodes then do what is due, whoever holds
// the leases. Then it stops them.
func (s *storm) recoverAndStop(ctx context.Context) {
	s.later.Wait()
	for _, p := range s.nodes {
		p.wake()
		p.setClocks(0, 0)
		p.proxy.CutOn("", 0, 0)
	}
	if len(s.ledger.broken()) > 0 {
		return // there are enough complaints already
	}
	s.recover(ctx)
	for _, p := range s.nodes {
		if !p.end(45 * time.Second) {
			s.ledger.fault("node %s does not end when told to", p.name)

			// SIGQUIT makes the node print its goroutines.
			p.signal(syscall.SIGQUIT)
			p.wait(10 * time.Second)
		}
	}
}

// recover waits until nothing is long overdue and every node has worked.
func (s *storm) recover(ctx context.Context) {
	const late = 3 * time.Second
	began := time.Now()
	for ctx.Err() == nil {
		n, err := s.queryNumber(ctx, `select count(*) from motcua.cases where wake_at < clock_timestamp() - $1 * interval '1 microsecond'`, late.Microseconds())
		up := 0
		for _, p := range s.nodes {
			p.wake() // it may have paused itself meanwhile
			if p.isUp() {
				up++
			}
		}
		if err == nil && n == 0 && up == nodes {
			s.logf("seed %d: all is done %v after all is well", s.seed, time.Since(began).Round(time.Millisecond))
			return
		}
		if time.Since(began) > s.lease+30*time.Second {
			s.ledger.fault("all has been well for %v, and %d of %d nodes work, %d cases are overdue (%v)", time.Since(began), up, nodes, n, err)
			return
		}
		pause(ctx, 100*time.Millisecond)
	}
}
