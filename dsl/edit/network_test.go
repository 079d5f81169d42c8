package edit_test

import (
	"testing"

	"nines/model"
)

func TestAddedDomainJoinsNetwork(t *testing.T) {
	const (
		rate  = " every 1y repair 9m"
		voter = "component voter" + body
		sites = "«|domain other-b" + body + "»domain a, b" + body + voter
		votes = "\nquorum q { voter x 1 in a, voter x 2 in «b|(b, other-b)»  over wan }"
		array = "domain az[«2|3»]" + body + voter + "quorum q { voter x 3 in az  over wan }\n"
	)
	for _, text := range []string{
		sites + "network wan { nodes a, b«|, other-b»  partition a from rest" + rate + " }" + votes,
		sites + "network wan { nodes a, b«|, other-b»  partition b from rest" + rate + "«|  partition other-b from rest" + rate + "» }" + votes,
		sites + "network wan {\n  nodes a, b«|, other-b»\n  link a - b fails" + rate + " # fiber\n" +
			"«|  link a - other-b fails" + rate + "\n  link other-b - b fails" + rate + "\n»}" + votes,
		sites + "domain hq" + body + "network wan { nodes hq, a, b«|, other-b»  link a - b fails" + rate + "  link hq - b never fails" +
			"«|  link a - other-b fails" + rate + "  link hq - other-b never fails  link other-b - b fails" + rate + "» }" + votes,
		sites + "network lan { nodes a, b }\nnetwork wan { nodes a, b«|, other-b» }" + votes,
		sites + "network wan { nodes a, b }\nquorum q { voter x 1 in a, voter x 2 in «b|(b, other-b)» }",
	} {
		checkChange(t, model.AddSite, "", text, "b {", "voter x 2")
	}
	checkChange(t, model.AddSite, "", "domain a, b, c"+body+voter+"network wan { nodes a, b«|, c» }\n"+
		"quorum q { voter x 3 in (a, b«|, c»)  over wan }", "c {", "voter x 3")
	for _, network := range []string{
		"nodes az",
		"nodes az[1], az[2]«|, az[3]»",
		"nodes az  link az[2] - az[1] never fails«|  link az[3] - az[1] never fails  link az[2] - az[3] never fails»",
	} {
		checkChange(t, model.AddDomain, "", array+"network wan { "+network+" }", "az")
	}
}

func TestGrownArrayStaysConnected(t *testing.T) {
	checkChange(t, model.AddDomain, "", "domain az[«2|3»]"+body+"component voter"+body+"quorum q { voter x 3 in az }\n"+
		"network lan { nodes az  link az[2] - az[1] never fails«|  link az[3] - az[1] never fails  link az[2] - az[3] never fails» }", "az")
}

func TestFurtherSpare(t *testing.T) {
	for _, members := range []string{"2 of (a, b, spare«| x 2»)", "a, b, spare«| x 2»"} {
		checkChange(t, model.OneMore, "30s", "component a, b, spare"+body+"standby s { "+members+"  cold }", "spare")
	}
}
