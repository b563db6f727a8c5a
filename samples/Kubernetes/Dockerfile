# Build it at the top of the repository: docker build --file samples/Kubernetes/Dockerfile --tag shop:1 .
FROM mcr.microsoft.com/dotnet/sdk:10.0 AS build
WORKDIR /source
COPY . .
RUN dotnet publish samples/Kubernetes --configuration Release --output /app -p:RunAnalyzers=false

FROM mcr.microsoft.com/dotnet/aspnet:10.0
WORKDIR /app
COPY --from=build /app .
USER $APP_UID
EXPOSE 8080 11110 11111 30000
ENTRYPOINT ["dotnet", "Shop.dll"]
