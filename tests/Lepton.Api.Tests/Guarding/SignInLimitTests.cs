using System.Net;
using Lepton.Api.SignIn;

namespace Lepton.Api.Tests.Guarding;

public sealed class SignInLimitTests
{
    [Fact]
    public async Task One_IPv6_network_cannot_crowd_out_the_sign_ins_of_others()
    {
        var requests = new SignInRequests(new SignInNotes(TimeProvider.System));
        for (var host = 1; host <= 20; host++) Assert.NotNull(await Ask($"2001:db8::{host}"));

        Assert.Null(await Ask("2001:db8::21"));
        Assert.Equal("2001:db8:0:1::1", (await Ask("2001:db8:0:1::1"))?.From);

        Task<SignInRequest?> Ask(string from) => requests.Add("laptop", IPAddress.Parse(from));
    }
}
