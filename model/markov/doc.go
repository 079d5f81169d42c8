// Package markov builds and solves continuous-time Markov chains. It deals only with states and rates, and knows
// nothing about components. Rates can be in any unit of time, and all results use the same unit.
//
// [Explore] builds a [Chain] from a function that lists the transitions out of a state. The chain then has these
// solvers:
//
//   - [Chain.Steady] gives the steady-state distribution.
//   - [Chain.Passage] and [Passage.Decay] describe the time until a set of states is first entered.
//   - [Chain.Transient], [Chain.Curve] and [Chain.PassageCurve] give probabilities at given times, and the time spent
//     in each state up to then.
//   - [Chain.Periodic] and [Chain.PeriodicPassage] handle chains that also jump at fixed times of a period.
//
// This package is meant for users who need Markov chains. It works without the rest of nines.
//
// # Accuracy
//
// A reliable system may be down with a probability of 1e-9 or 1e-15, and the rates in one chain can differ by many
// orders of magnitude. The solvers therefore keep the relative error small, even for a result as small as 1e-290. They
// never subtract two numbers of about the same size, and they sum a probability and its complement separately.
//
// Each result comes with an estimate of its relative error. For elimination, the estimate rests on this theorem: if the
// rates of a chain with n states change by the relative amount d, no stationary probability changes by more than the
// relative amount 2*n*d (O'Cinneide 1993). If a result is outside the range of floating point, the solver returns an
// error and never a NaN.
//
// # Steady state and first passage
//
// Stationary probabilities, absorption and first passage all reduce to one problem: how long does the chain stay in
// each state of a set before it leaves the set? For example, a stationary distribution is proportional to the times
// spent in each state between two visits to a reference state. The solver first finds the recurrent classes from the
// graph alone (Tarjan 1972). It then uses one of two methods:
//
//   - Elimination removes the states one by one. It sums the rates out of each state afresh, instead of subtracting
//     (Grassmann, Taksar and Heyman 1985). It works on a sparse matrix in the order of Markowitz (1957), and switches
//     to a dense matrix when the rest is nearly full. It is used if it needs to touch at most 5 million rates.
//   - Multilevel iteration handles larger chains, and solves a million states in seconds. It alternates between two
//     steps on several levels: Gauss-Seidel sweeps, and lumping states that are closely coupled (Takahashi 1975;
//     Koury, McAllister and Stewart 1984; Horton and Leutenegger 1994; Stewart 1994). The sweeps follow the likely
//     transitions, so that one sweep covers a whole series of repairs. A state never joins a partner that sends it less
//     than a fifth of its largest inflow, because no level could then balance the two. Like elimination, the iteration
//     only adds, multiplies and divides positive numbers. So at its fixed point, each probability has only rounding
//     errors. If it converges badly, the solver tries elimination again with a larger budget.
//
// # Transient solutions
//
//   - Matrix squaring handles up to 600 states. It calculates the transition matrix for the time of about one
//     transition from a series of positive terms, and squares it repeatedly. After each squaring it corrects the row
//     sums, whose errors would otherwise double (Moler and Van Loan 2003; Xue and Ye 2013; Shao, Gao and Xue 2014). A
//     horizon of 1e12 transitions takes 40 squarings.
//   - Uniformization is used if the horizon has few transitions for the size of the chain (Jensen 1953; Grassmann
//     1977). The Poisson weights are calculated outward from the mode, as in Fox and Glynn (1988). They extend down to
//     1e-300, because a probability of 1e-15 may come entirely from a tail that has 1e-10 of the weight. The relative
//     error grows by at most one rounding per jump.
//
// Both methods also give the expected time spent in each state so far, from which averages over a period follow.
//
// # Sources
//
//   - Aldous, Shepp, "The least variable phase type distribution is Erlang", Stochastic Models 3 (1987).
//   - Fox, Glynn, "Computing Poisson probabilities", CACM 31 (1988).
//   - Grassmann, "Transient solutions in Markovian queueing systems", Comput. Oper. Res. 4 (1977).
//   - Grassmann, Taksar, Heyman, "Regenerative analysis and steady state distributions for Markov chains", Oper. Res.
//     33 (1985).
//   - Horton, Leutenegger, "A multi-level solution algorithm for steady-state Markov chains", SIGMETRICS (1994).
//   - Jensen, "Markoff chains as an aid in the study of Markoff processes", Skand. Aktuarietidskr. 36 (1953).
//   - Koury, McAllister, Stewart, "Iterative methods for computing stationary distributions of nearly completely
//     decomposable Markov chains", SIAM J. Alg. Disc. Meth. 5 (1984).
//   - Markowitz, "The elimination form of the inverse and its application to linear programming", Management Science 3
//     (1957).
//   - Moler, Van Loan, "Nineteen dubious ways to compute the exponential of a matrix, twenty-five years later", SIAM
//     Review 45 (2003).
//   - O'Cinneide, "Entrywise perturbation theory and error analysis for Markov chains", Numer. Math. 65 (1993).
//   - Shao, Gao, Xue, "Aggressively truncated Taylor series method for accurate computation of exponentials of
//     essentially nonnegative matrices", SIAM J. Matrix Anal. Appl. 35 (2014).
//   - Stewart, "Introduction to the Numerical Solution of Markov Chains" (1994).
//   - Takahashi, "A lumping method for numerical calculations of stationary distributions of Markov chains", Tokyo
//     Inst. Tech. (1975).
//   - Tarjan, "Depth-first search and linear graph algorithms", SIAM J. Comput. 1 (1972).
//   - Xue, Ye, "Computing exponentials of essentially non-negative matrices entrywise to high relative accuracy", Math.
//     Comp. 82 (2013).
package markov
