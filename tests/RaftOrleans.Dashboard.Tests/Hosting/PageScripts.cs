namespace RaftOrleans.Dashboard.Tests;

/// <summary>Scripts that measure a page.</summary>
internal static class PageScripts
{
    /// <summary>Of the elements that a selector finds below another, those that are outside the window, have no size, or cut off their text.</summary>
    public const string Hidden =
        """
        (within, selector) => [...within.querySelectorAll(selector)].filter(element => {
          const box = element.getBoundingClientRect();
          return box.width === 0 || box.left < -1 || box.top < -1 || box.right > innerWidth + 1 || box.bottom > innerHeight + 1
            || (element instanceof HTMLElement && element.scrollWidth > element.clientWidth + 1);
        }).map(element => element.outerHTML.slice(0, 120))
        """;
}
