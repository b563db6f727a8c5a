using System.Text.RegularExpressions;
using Microsoft.Playwright;

namespace RaftOrleans.Dashboard.Tests;

/// <summary>The questions with which the list of scenarios begins.</summary>
public sealed class QuestionPageTests : DashboardTest
{
    private ILocator Stops => Page.Locator(".lesson .stops button");

    [BrowserFact]
    public async Task Each_of_the_twelve_questions_has_a_lesson_that_answers_it()
    {
        string[] answers =
        [
            "No. The last entry on n1 is from term 3",
            "raises its term by one", "Yes, if it answers from its own state", "the new leader answers", "Only if a node that holds it",
            "work it out from the logs", "settles all earlier entries", "whose term differs", "Replicated means", "a RequestVote that the node grants",
            "nextIndex decides what to send", "just as safe",
        ];
        await VisitAsync("?view=scenarios");
        for (int place = 0; place < answers.Length; place++)
        {
            // The first one is a part of the lecture, which has five.
            ILocator question = Page.Locator(".book li .title").Nth(place == 0 ? 3 : place + 4);
            await question.ClickAsync();
            await Assertions.Expect(Page.Locator(".experiment h1")).ToHaveTextAsync(await question.InnerTextAsync());
            await Page.GetByText("Show me, step by step").ClickAsync();
            await Assertions.Expect(Page).ToHaveURLAsync(new Regex("time=", default, TimeSpan.FromSeconds(1)));
            await Stops.Last.ClickAsync();
            await Assertions.Expect(Stops.Last).ToHaveAttributeAsync("aria-current", "step");
            Assert.InRange(await Stops.CountAsync(), 3, 6);
            await ClickAsync("Next");
            await Assertions.Expect(Page.Locator(".lesson .chapter")).ToContainTextAsync(answers[place]);
            await Page.GetByText("End the lesson").ClickAsync();
        }
    }

    [BrowserFact]
    public async Task A_marked_word_keeps_its_quotes_at_every_width()
    {
        await VisitAsync("?view=scenarios&scenario=figure-8&lesson=1&stop=c");
        ILocator word = Page.Locator(".lesson .question mark", new() { HasText = "tea" }).Last;

        int[] torn = await word.EvaluateAsync<int[]>(
            """
            mark => Array.from({ length: 200 }, (_, step) => 200 + 5 * step).filter(width => {
              mark.parentElement.style.width = `${width}px`;
              const texts = [...mark.parentElement.childNodes].filter(node => node === mark || (node instanceof Text && node.length > 0));
              const [before, , after] = texts.slice(texts.indexOf(mark) - 1);
              const quoted = new Range();
              quoted.setStart(before, before.length - 1);
              quoted.setEnd(after, 1);
              return quoted.getBoundingClientRect().height > 1.5 * mark.getBoundingClientRect().height;
            })
            """);

        Assert.Empty(torn);
    }

    [BrowserFact]
    public async Task The_lesson_on_nextIndex_and_matchIndex_shows_both_for_each_follower()
    {
        await Page.SetViewportSizeAsync(1366, 768);
        await VisitAsync("?view=scenarios&scenario=next-and-match-index&lesson=1&stop=guess");
        await ExpectAsync("nextIndex", "5", "5");
        await ExpectAsync("matchIndex", "0", "0");
        await ClickAsync("Rejected");
        await ExpectAsync("nextIndex", "2", "3");
        await ClickAsync("Accepted");
        await ExpectAsync("matchIndex", "5", "0");
        await Assertions.Expect(Page.Locator(".lesson [data-variable^=matchIndex]").Last).ToBeInViewportAsync(new() { Ratio = 0.99f });

        Task ExpectAsync(string variable, params string[] values) =>
            Assertions.Expect(Page.Locator($".lesson [data-variable^={variable}] div")).ToHaveTextAsync(values);
    }
}
