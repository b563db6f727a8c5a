using Microsoft.Playwright;

namespace RaftOrleans.Dashboard.Tests;

public sealed class SignInTests : DashboardTest
{
    private protected override string Token => "correct horse battery staple";

    [BrowserFact]
    public async Task The_token_is_asked_for_once_and_what_was_wanted_is_shown_then()
    {
        await VisitAsync("?node=n2");
        await Page.GetByLabel("Access token").FillAsync("wrong horse battery staple");
        await ClickAsync("Enter");
        await Assertions.Expect(Page.GetByRole(AriaRole.Alert)).ToContainTextAsync("not the host's token");

        // The browser notes the refusal among its errors.
        Forgive();
        await Page.GetByLabel("Access token").FillAsync(Token);
        await ClickAsync("Enter");
        await Assertions.Expect(Node("n2")).ToHaveAttributeAsync("aria-pressed", "true");
        await OpenAsync();
    }
}
