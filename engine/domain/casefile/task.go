package casefile

import (
	"crypto/sha256"
	"fmt"
)

// TaskID returns the id of a task that the case wants an external program to carry out. The id changes whenever the
// case enters a state again or its data changes, other than by a payment or a refund.
//
// The id consists of the case's id, the number of times that the case has entered a state, and a hash of its state and
// data. The number alone would not be enough. It can repeat after an undo or a database restore, and it does not change
// when the data is corrected.
func (c *Case) TaskID(task string) string {
	h := sha256.New()
	fmt.Fprintf(h, "%q %q\n", c.State, task)

	for _, value := range c.DataOfWork() {
		in := value.Input()
		fmt.Fprintf(h, "value %q %q %x\n", in.Name, in.Text, in.Commitment)
	}
	for _, d := range c.Documents {
		fmt.Fprintf(h, "document %q %x\n", d.Name, d.Commitment)
	}

	return fmt.Sprintf("%s_%d_%x", c.ID, c.Visits, h.Sum(nil)[:8])
}
