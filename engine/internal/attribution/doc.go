// Package attribution says whose time a case took. [Of] turns the history of a case, with those of its requests and of any
// case that it replaces, into an [Account]. Every page, picture, finding and report only filters and adds accounts, so
// they all give a party the same hours.
//
//	a := account.Of(h)
//	for _, share := range a.Shares {
//		fmt.Println(share.Party.Unit, share.Party.Officer, share.Time)
//	}
//
// An account is made in four stages, each of which a leader can check by hand:
//
//  1. The time from receipt to result is divided into spans. Each has a step, a [Reason] and at most one [Party].
//  2. The spans of a step add up in its [Row]. The time used beyond the row's allowance is its excess, which is charged
//     to the parties of the row.
//  3. A wait for requests takes its excess from the accounts of those requests.
//  4. If the case is late, the charges are its shares of the lateness.
//
// All durations are working time in whole seconds, so that the parts of an amount add up to it exactly.
//
// The package reads nothing and judges nobody. Package finding decides which shares deserve a question.
package attribution
