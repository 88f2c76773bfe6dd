// Package measure counts a district's cases in a period: how many came in, were settled
// in time, or are open and late, and what each unit did. It derives the official rates
// from these counts and names the denominator of each.
//
// A [Sum] adds up case histories and depends only on them and the period (law 5). All
// counts are integers; a rate is a [Value] with numerator and denominator.
//
// Three dues are kept apart throughout, because each alone can be made to look good: the
// first due, the due in force after lawful pauses, restarts and extensions, and the date
// promised in an apology.
//
//	sum := measure.Sum{From: from, To: to}
//	for _, h := range histories { // each until to
//		sum.Add(h)
//	}
//	fmt.Println(sum.Filed.Due.Late) // cases settled after the due in force
//
// The package does not say what is wrong with a case: package finding does.
package measure
