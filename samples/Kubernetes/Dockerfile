# Build it at the top of the repository: docker build --file samples/Kubernetes/Dockerfile --tag shop:1 .
FROM mcr.microsoft.com/dotnet/sdk:11.0 AS build
WORKDIR /source
COPY . .
RUN dotnet publish samples/Kubernetes --configuration Release --output /app -p:RunAnalyzers=false
RUN dotnet publish src/RaftOrleans.Client --configuration Release --output /console -p:RunAnalyzers=false -p:ForAllPlatforms=false
RUN install -D eng/raft-in-image.sh /console/bin/raft

FROM mcr.microsoft.com/dotnet/aspnet:11.0
WORKDIR /app
COPY --from=build /app .
COPY --from=build /console /console
ENV PATH=$PATH:/console/bin
USER $APP_UID
EXPOSE 8080 11110 11111 30000
ENTRYPOINT ["dotnet", "Shop.dll"]
